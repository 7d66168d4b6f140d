package codec_test

import (
	"database/sql"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"math"
	"math/big"
	"net/netip"
	"strings"
	"sync"
	"testing"
	"time"
	_ "time/tzdata" // for machines without a database of zones
	"uuid"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/codec"
)

var uses = []codec.Use{codec.Stored, codec.Result, codec.Command}

// inZone runs the rest of a test as on a machine in a time zone.
func inZone(t *testing.T, name string) {
	zone, err := time.LoadLocation(name)
	require.NoError(t, err)
	_ = time.Local.String() // loads the real zone now, so that it cannot replace this one
	actual := *time.Local
	t.Cleanup(func() { *time.Local = actual })
	*time.Local = *zone
}

func roundTrip[T any](t *testing.T, value T, use codec.Use) (text string, read T) {
	t.Helper()
	text, err := codec.Encode(value, use)
	require.NoError(t, err)
	read, err = codec.Decode[T](text, use)
	require.NoError(t, err, text)
	return text, read
}

// asJSON checks that a value is accepted, with the bytes of encoding/json.
func asJSON[T any](t *testing.T, value T) {
	t.Helper()
	want, err := json.Marshal(&value)
	require.NoError(t, err)
	for _, use := range uses {
		text, _ := roundTrip(t, value, use)
		assert.Equal(t, string(want), text)
	}
}

// marked checks that a value is read as want, and that encoding/json cannot misread it.
func marked[T any](t *testing.T, value, want T) {
	t.Helper()
	for _, use := range uses {
		text, read := roundTrip(t, value, use)
		assert.Equal(t, want, read, text)
		assert.True(t, codec.IsMarked(text), text)
		require.Error(t, json.Unmarshal([]byte(text), new(T)))
		_, hasOldForm := codec.Unmarked(text)
		assert.False(t, hasOldForm)
	}
}

func kept[T any](t *testing.T, value T) {
	t.Helper()
	marked(t, value, value)
}

func refused[T any](t *testing.T, value T, parts ...string) {
	t.Helper()
	for _, use := range uses {
		text, err := codec.Encode(value, use)
		require.Error(t, err, text)
		for _, part := range parts {
			assert.ErrorContains(t, err, part)
		}
	}
}

type one[T any] struct{ F T }

type money struct{ cents int64 }

// decimal drops trailing zeros when it is read, as some libraries do.
type decimal struct {
	digits   *big.Int
	exponent int
}

func (d decimal) MarshalText() ([]byte, error) {
	digits := d.digits.String()
	trimmed := strings.TrimRight(digits, "0")
	return fmt.Appendf(nil, "%s e%d", trimmed, d.exponent+len(digits)-len(trimmed)), nil
}

func (d *decimal) UnmarshalText(text []byte) error {
	d.digits = new(big.Int)
	_, err := fmt.Sscanf(string(text), "%d e%d", d.digits, &d.exponent)
	return err
}

// day is a time whose marshalers keep only the date, on purpose.
type day struct{ time.Time }

func (d day) MarshalJSON() ([]byte, error) { return json.Marshal(d.Format(time.DateOnly)) }

func (d *day) UnmarshalJSON(text []byte) (err error) {
	d.Time, err = time.Parse(`"`+time.DateOnly+`"`, string(text))
	return err
}

// amount has only the methods of package json/v2, and they need a pointer.
type amount struct{ cents int }

func (a *amount) MarshalJSONTo(e *jsontext.Encoder) error { return jsonv2.MarshalEncode(e, a.cents) }

func (a *amount) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	return jsonv2.UnmarshalDecode(d, &a.cents)
}

// label appends its text, and has no MarshalText.
type label struct{ text string }

func (l *label) AppendText(b []byte) ([]byte, error) { return append(b, l.text...), nil }

func (l *label) UnmarshalText(text []byte) error {
	l.text = string(text)
	return nil
}

// tree has pointers to parents, which its marshalers hide.
type tree struct {
	At       time.Time
	Parent   *tree
	Children []*tree
}

func (n *tree) MarshalJSON() ([]byte, error) { return json.Marshal(n.Children) }

func (n *tree) UnmarshalJSON(text []byte) error {
	err := json.Unmarshal(text, &n.Children)
	for _, child := range n.Children {
		child.Parent = n
	}
	return err
}

func TestOrdinaryValuesKeepTheirBytes(t *testing.T) {
	type Base struct{ ID uuid.UUID }
	type order struct {
		Base
		At      time.Time
		Expires *time.Time `json:"expires,omitzero"`
		Wait    time.Duration
		Total   *big.Int
		From    netip.Addr
		Items   map[string]int
		Receipt []byte
		Tags    []string `json:",omitempty"`
		Cache   int      `json:"-"`
	}
	asJSON(t, order{
		Base: Base{uuid.New()}, At: time.Now().UTC(), Expires: new(time.Time), Wait: time.Hour, Total: big.NewInt(7),
		From: netip.MustParseAddr("fe80::1%eth0"), Items: map[string]int{"<b>": 1, "a": 2}, Receipt: []byte{0xff}, Tags: []string{}, Cache: 1,
	})
	asJSON(t, "base64:a replacement \ufffd")
	asJSON(t, map[string]any{"count": 3, "ratio": float32(0.1), "large": 1e300, "tags": []string{"a"}, "none": nil, "limit": int64(1 << 53)})
	asJSON(t, map[netip.Addr]netip.Prefix{netip.MustParseAddr("192.0.2.1"): netip.MustParsePrefix("192.0.2.0/24")})
	asJSON(t, map[time.Time]int{time.Unix(5, 0).UTC(): 1})
	asJSON(t, one[big.Int]{*big.NewInt(7)})
	asJSON(t, one[*big.Rat]{big.NewRat(1, 3)})
	asJSON(t, one[decimal]{decimal{big.NewInt(1500), -3}})
	asJSON(t, one[day]{day{time.Now().UTC()}})
	asJSON(t, one[amount]{amount{7}})
	asJSON(t, one[label]{label{"x"}})
	asJSON(t, one[sql.NullTime]{})
	asJSON(t, []json.RawMessage{nil, json.RawMessage(`{ "a": "<é>" }`)})
	asJSON(t, []json.Number{"", "1.50"})
	asJSON(t, one[money]{})
	asJSON(t, one[error]{})
	asJSON(t, struct {
		N int64 `json:",string"`
	}{1<<53 + 1})

	root := &tree{}
	root.Children = []*tree{{Parent: root, Children: []*tree{}}}
	asJSON(t, root)

	type guarded struct {
		mu sync.Mutex
		N  int
	}
	locked := &guarded{N: 1}
	locked.mu.Lock()
	defer locked.mu.Unlock()
	asJSON(t, locked)
}

func TestValuesThatJSONWouldChangeAreKept(t *testing.T) {
	type hash string
	kept(t, "caf\xe9")
	kept(t, []hash{"\xff\x00", "base64:AA==", "café"})
	kept(t, map[string]int{"caf\xe9": 1, "caf\xe8": 2})
	kept(t, map[string]big.Int{"gold": *big.NewInt(7)})
	kept(t, []float64{math.Inf(1), math.Inf(-1), 1e300, 0.5})
	kept(t, map[string]any{"id": int64(1<<53 + 1), "max": uint64(math.MaxUint64), "min": int64(math.MinInt64), "float": 1e18})
	kept(t, []any{int64(1 << 60), map[string]any{"\xe9": "\xe8"}})
	kept(t, one[time.Time]{time.Date(10000, 1, 1, 0, 0, 0, 5, time.UTC)})
	kept(t, one[*time.Time]{new(time.Date(-1, 1, 1, 0, 0, 0, 0, time.FixedZone("", 3600)))})
	kept(t, time.Date(1800, 1, 1, 0, 0, 0, 0, time.FixedZone("", 3208)))
	kept(t, time.Unix(math.MaxInt64, 0).UTC())
	marked(t, []any{1, math.MaxInt64 - int64(1)}, []any{1.0, int64(math.MaxInt64 - 1)})

	_, read := roundTrip(t, one[float32]{float32(math.NaN())}, codec.Command)
	require.True(t, math.IsNaN(float64(read.F)))
}

// aliased calls package json in its marshalers, which replaces invalid UTF-8.
type aliased struct{ Name string }

func (a aliased) MarshalJSON() ([]byte, error)     { return json.Marshal(a.Name) }
func (a *aliased) UnmarshalJSON(text []byte) error { return json.Unmarshal(text, &a.Name) }

type tags []string

func (t tags) MarshalJSON() ([]byte, error)     { return json.Marshal([]string(t)) }
func (t *tags) UnmarshalJSON(text []byte) error { return json.Unmarshal(text, (*[]string)(t)) }

// color has only some values that its marshalers know.
type color int

func (c color) MarshalText() ([]byte, error) { return []byte("red"), nil }
func (c *color) UnmarshalText([]byte) error  { *c = 1; return nil }

func TestOtherValuesAreRefused(t *testing.T) {
	type account struct {
		uuid.UUID
		Balance int
	}
	type Base struct{ Hidden int }
	type hiding struct {
		Base
		Hidden int
	}
	type chain struct{ Next *chain }
	cycle := &chain{}
	cycle.Next = cycle

	refused(t, one[money]{money{500}}, ".F.cents", "unexported", "export it")
	refused(t, map[string][]money{"a": {{}, {1}}}, `["a"][1].cents`)
	refused(t, account{uuid.New(), 100}, "account.Balance", "give the embedded field a name")
	refused(t, hiding{Base{1}, 2}, ".Base.Hidden", "a name of its own")
	refused(t, one[error]{errors.New("no capacity")}, ".F", "use a concrete type")
	refused(t, one[*[]int]{new([]int)}, ".F", "would be read as nil")
	refused(t, one[func()]{}, ".F", "use another type")
	refused(t, one[any]{one[int]{1}}, ".F", "in an interface would be read as a map")
	refused(t, map[string]any{"at": time.Now()}, `["at"]`, "time.Time in an interface")
	refused(t, []any{[]byte{1}}, "[0]", "would be read as a string")
	refused(t, []any{json.Number("0.12345678901234567890123")}, "[0]", "the number")
	refused(t, one[*big.Float]{new(big.Float).SetPrec(200).Quo(big.NewFloat(1), big.NewFloat(3))}, "big.Rat")
	refused(t, one[aliased]{aliased{"caf\xe9"}}, ".F", "replaces invalid UTF-8")
	refused(t, one[tags]{tags{"caf\xe9"}}, ".F", "replaces invalid UTF-8")
	refused(t, one[color]{7}, ".F", "marshalers")
	refused(t, cycle, ".Next.Next")
}

// level has a marshaler for display, without its counterpart.
type level int

func (l *level) MarshalJSON() ([]byte, error) { return fmt.Appendf(nil, `"level %d"`, int(*l)), nil }

func TestAKeyIgnoresAMarshalerForDisplay(t *testing.T) {
	text, read := roundTrip(t, one[level]{3}, codec.Stored)
	require.JSONEq(t, `{"F":3}`, text)
	require.Equal(t, one[level]{3}, read)
}

func TestOnlyATypeWithoutAnyValueFailsTheCheck(t *testing.T) {
	require.ErrorContains(t, codec.Check[one[one[chan int]]](), ".F.F: a chan int cannot be written")
	require.NoError(t, codec.Check[one[*one[chan int]]]())
	require.NoError(t, codec.Check[one[money]]())
}

// These types have no time among their exported fields.
type (
	definedTime time.Time
	hiddenTime  struct{ at time.Time }
)

func (d definedTime) MarshalJSON() ([]byte, error)     { return time.Time(d).MarshalJSON() }
func (d *definedTime) UnmarshalJSON(text []byte) error { return (*time.Time)(d).UnmarshalJSON(text) }
func (h hiddenTime) MarshalText() ([]byte, error)      { return h.at.MarshalText() }
func (h *hiddenTime) UnmarshalText(text []byte) error  { return h.at.UnmarshalText(text) }

func TestATimeWithinAnotherTypeDoesNotGetTheMachinesZone(t *testing.T) {
	inZone(t, "Europe/Berlin")
	winter := time.Date(2027, 1, 10, 12, 0, 0, 0, time.FixedZone("", 3600))
	for _, use := range uses {
		_, defined := roundTrip(t, definedTime(winter), use)
		require.Same(t, winter.Location(), time.Time(defined).Location())

		_, hidden := roundTrip(t, map[string]hiddenTime{"a": {winter}}, use)
		require.Same(t, winter.Location(), hidden["a"].at.Location())
	}
}

func TestNoTimeDependsOnTheMachinesZone(t *testing.T) {
	type stamp struct{ time.Time }
	type event struct {
		At      time.Time
		Wrapped stamp
		ByName  map[string]*time.Time
		Keys    map[time.Time]bool
	}
	winter := time.Date(2027, 1, 10, 12, 0, 0, 0, time.FixedZone("", 3600))
	value := event{winter, stamp{winter}, map[string]*time.Time{"a": &winter}, map[time.Time]bool{winter: true}}
	for _, zone := range []string{"UTC", "Europe/Berlin"} {
		t.Run(zone, func(t *testing.T) {
			inZone(t, zone)
			for _, use := range uses {
				text, read := roundTrip(t, value, use)
				require.Equal(t, value, read)
				require.Equal(t, use == codec.Command, codec.IsMarked(text))

				former, hasOldForm := codec.Unmarked(text)
				require.True(t, hasOldForm)
				require.True(t, json.Valid([]byte(former)))
			}
		})
	}
}

func TestAStoredCommandStillGetsTheMachinesZone(t *testing.T) {
	inZone(t, "Europe/Berlin")
	read, err := codec.Decode[time.Time](`"2027-01-10T12:00:00+01:00"`, codec.Command)
	require.NoError(t, err)
	require.Same(t, time.Local, read.Location())
}

func TestOnlyACommandFailsForAnUnknownField(t *testing.T) {
	type newer struct{ F, G string }
	for _, value := range []newer{{"a", "b"}, {"\xff", "b"}} {
		text, _ := roundTrip(t, value, codec.Command)
		_, err := codec.Decode[one[string]](text, codec.Command)
		require.ErrorContains(t, err, "G")
		for _, use := range []codec.Use{codec.Stored, codec.Result, codec.LenientCommand} {
			read, err := codec.Decode[one[string]](text, use)
			require.NoError(t, err)
			require.Equal(t, value.F, read.F)
		}
	}
}
