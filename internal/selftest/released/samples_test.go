//go:build extended

package released

// See services_15c13a1f2_test.go: this file must use only the API of that commit.

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"math/big"
	"net/netip"
	"time"
	"uuid"

	"github.com/tenet-go/tenet/kv"
)

// allSamples returns the values of the fixtures values-*.zip. The fixtures refer to
// types and values by their positions, so the lists must not change. Some values
// depend on time.Local.
//
// Many of these values were changed when the release stored them. The fixtures show
// how such data is read, and not that it is right to store it so.
func allSamples() []anySamples {
	return []anySamples{
		stringSamples(), keySamples(), dynamicSamples(), integerSamples(), floatSamples(), timeSamples(),
		emptySamples(), sharingSamples(), structKeySamples(), librarySamples(), bigMapSamples(),
		embeddedUUIDSamples(), embeddedTimeSamples(), embeddedAddressSamples(),
		unexportedSamples(), tagSamples(), marshalerSamples(), errorSamples(), referenceSamples(),
	}
}

func stringSamples() anySamples {
	return samples[string]{
		name: "string",
		values: []string{
			"", "café 日本 😀", "caf\xe9", "caf\xe8", "\xff\xfe\x00\x80", "caf\xc3", "\xed\xb2\x80",
			"\ufffd", `\ufffd`, `\udcff`, "<a href=\"x\">&amp;\u2028\u2029", "\x00\b\f\n\r\t\x7f",
		},
		// Value has the spelling \udcff for the byte 0xff. The other encoders do not.
		foreign: []string{`"\udcff"`, `"\ud83d"`, `"\ud83d\ude00"`, "\"caf\xe9\"", ` "<>\/" `, `null`, `7`, `"a" "b"`},
	}
}

func keySamples() anySamples {
	return samples[map[string]int]{
		name: "map",
		values: []map[string]int{
			nil, {}, {"café": 1, "cafè": 2, "<": 3, "": 4}, {"caf\xe9": 1, "caf\xe8": 2}, {"\uffff": 1, "😀": 2},
		},
		foreign: []string{`{"a":1,"a":2}`, `{"\udce9":1}`, `{"a":null}`},
	}
}

func dynamicSamples() anySamples {
	type point struct{ X, Y int }
	return samples[map[string]any]{
		name: "any",
		values: []map[string]any{
			{"count": 3, "ratio": 0.5, "yes": true, "none": nil, "text": "x"},
			{"id": int64(1<<53 + 1)},
			{"id": int64(1234567890123456789), "max": uint64(math.MaxUint64), "min": int64(math.MinInt64)},
			{"nested": []any{int64(1<<60 + 1), map[string]any{"text": "caf\xe9"}, []any{}}},
			{"bytes": []byte{0xff}, "point": point{1, 2}, "time": time.Date(2027, 1, 8, 12, 0, 0, 0, time.UTC)},
			{"big": new(big.Int).Lsh(big.NewInt(1), 100), "number": json.Number("12345678901234567890.5")},
		},
		foreign: []string{`{"id":9007199254740993}`, `{"huge":1e999}`, `{"whole":1.0,"zero":-0}`},
	}
}

func integerSamples() anySamples {
	type integers struct {
		Signed   int64
		Unsigned uint64
		ByID     map[int64]uint64
		Wait     time.Duration
	}
	return samples[integers]{
		name: "integers",
		values: []integers{
			{math.MinInt64, math.MaxUint64, map[int64]uint64{1<<53 + 1: 1<<53 + 1, -1: 0, 10: 1, 9: 2}, math.MaxInt64},
		},
		foreign: []string{`{"signed":1,"UNSIGNED":2}`, `{"Signed":1,"Signed":2}`, `{"Signed":1.0}`, `{"Signed":1,"Newer":2}`},
	}
}

func floatSamples() anySamples {
	type floats struct {
		Double float64
		Single float32
	}
	return samples[floats]{
		name: "floats",
		values: []floats{
			{0.1, 0.1}, {math.Copysign(0, -1), 0}, {1e21, 1e-7}, {math.MaxFloat64, math.MaxFloat32},
			{math.SmallestNonzeroFloat64, math.SmallestNonzeroFloat32}, {math.NaN(), 0}, {math.Inf(1), float32(math.Inf(-1))},
		},
		foreign: []string{`{"Double":"NaN"}`, `{"Single":1e39}`},
	}
}

func timeSamples() anySamples {
	const hour = 3600
	winter := time.Date(2027, 1, 10, 12, 0, 0, 5, time.UTC)
	summer := time.Date(2027, 7, 10, 12, 0, 0, 0, time.UTC)
	forever := time.Date(9999, 12, 31, 23, 59, 59, 0, time.FixedZone("", -5*hour))
	return samples[time.Time]{
		name: "time",
		values: []time.Time{
			{}, winter, winter.Local(), summer.Local(),
			// A machine in Berlin takes the first of these for a time in its own zone.
			winter.In(time.FixedZone("", hour)), summer.In(time.FixedZone("", hour)),
			winter.In(time.FixedZone("", 0)), winter.In(time.FixedZone("", 5*hour+1800)),
			winter.In(must(time.LoadLocation("America/New_York"))),
			// The offset of Berlin was 53 minutes and 28 seconds.
			time.Date(1800, 1, 1, 0, 0, 0, 0, time.Local),
			forever, forever.UTC(), time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC), time.Date(-1, 1, 1, 0, 0, 0, 0, time.UTC),
		},
		foreign: []string{`"2027-01-10T12:00:00+00:00"`, `"2027-01-10T12:00:00,5+01:00"`, `"10000-01-01T00:00:00Z"`, `null`},
	}
}

func emptySamples() anySamples {
	type collections struct {
		Bytes   []byte
		Array   [2]byte
		List    []string
		Map     map[string]bool
		Pointer *int
		Zero    []string `json:",omitzero"`
	}
	return samples[collections]{
		name: "nil-and-empty",
		values: []collections{
			{},
			{[]byte{}, [2]byte{}, []string{}, map[string]bool{}, new(0), []string{}},
			{[]byte{0, 0xfb, 0xff}, [2]byte{1, 0xff}, []string{""}, map[string]bool{"": false}, new(1), []string{""}},
		},
		foreign: []string{`{"Bytes":[1,2]}`, `{"Bytes":"AP\nv/"}`, `{"Array":[1]}`, `{"Array":[1,2,3]}`},
	}
}

// A state keeps the sharing, which shows when it is encoded again.
func sharingSamples() anySamples {
	type seat struct{ Row int }
	type booking struct {
		First, Second *seat
		Raw           []json.RawMessage
	}
	shared := &seat{7}
	return samples[booking]{
		name:   "sharing",
		values: []booking{{First: shared, Second: shared}, {First: &seat{}, Raw: []json.RawMessage{nil, json.RawMessage("null")}}},
	}
}

func structKeySamples() anySamples {
	type cell struct{ X, Y int }
	return samples[map[cell]bool]{name: "struct-keys", values: []map[cell]bool{{{1, 2}: true, {}: false}}}
}

var sampleID = uuid.UUID{0xf8, 0x1d, 0x4f, 0xae, 0x7d, 0xec, 0x41, 0xd0, 0xa7, 0x65, 0x00, 0xa0, 0xc9, 0x1e, 0x6b, 0xf6}

func librarySamples() anySamples {
	type library struct {
		ID      uuid.UUID
		Total   big.Int
		Limit   *big.Int
		From    netip.Addr
		Network netip.Prefix
		Seen    map[netip.Addr]int
		Raw     json.RawMessage
		Number  json.Number
	}
	large := new(big.Int).Lsh(big.NewInt(-1), 100)
	address := netip.MustParseAddr("fe80::1%eth0")
	return samples[library]{
		name: "library",
		values: []library{
			{},
			{
				sampleID, *large, large, address, netip.MustParsePrefix("192.0.2.0/24"),
				map[netip.Addr]int{address: 1}, json.RawMessage(`{ "a": "<\u00e9>" }`), "1.50",
			},
		},
	}
}

func bigMapSamples() anySamples {
	return samples[map[string]big.Int]{name: "big-in-map", values: []map[string]big.Int{{"gold": *big.NewInt(7)}}}
}

// The marshaler of an embedded type hides the other fields.
func embeddedUUIDSamples() anySamples {
	type owner struct {
		uuid.UUID
		Balance int
	}
	return samples[owner]{name: "embedded-uuid", values: []owner{{sampleID, 100}}}
}

func embeddedTimeSamples() anySamples {
	type event struct {
		time.Time
		Name string
	}
	return samples[event]{name: "embedded-time", values: []event{{time.Date(2027, 1, 10, 12, 0, 0, 0, time.UTC), "launch"}}}
}

func embeddedAddressSamples() anySamples {
	type server struct {
		netip.Addr
		Port int
	}
	return samples[server]{name: "embedded-address", values: []server{{netip.MustParseAddr("192.0.2.1"), 80}}}
}

func unexportedSamples() anySamples {
	type money struct{ cents int64 }
	type order struct {
		Item  string
		Price money
		note  string
	}
	return samples[order]{name: "unexported", values: []order{{Item: "free"}, {"lamp", money{500}, "fragile"}}}
}

func tagSamples() anySamples {
	type Base struct{ Inherited, Hidden int }
	type tagged struct {
		Base
		Hidden  int
		Renamed int   `json:"other_name"`
		Quoted  int64 `json:",string"`
		Cache   int   `json:"-"`
		Omitted []int `json:",omitempty"`
		Pointer *[]int
	}
	return samples[tagged]{name: "tags", values: []tagged{{Base{1, 2}, 3, 4, 1<<53 + 1, 5, []int{}, new([]int)}}}
}

// A percent has a pair of marshalers, which need a pointer.
type percent struct{ points int }

func (p *percent) MarshalText() ([]byte, error) { return fmt.Appendf(nil, "%d%%", p.points), nil }

func (p *percent) UnmarshalText(text []byte) error {
	_, err := fmt.Sscanf(string(text), "%d%%", &p.points)
	return err
}

// A level has a marshaler for display, without its counterpart.
type level int

func (l *level) MarshalJSON() ([]byte, error) { return fmt.Appendf(nil, `"level %d"`, int(*l)), nil }

func marshalerSamples() anySamples {
	type settings struct {
		Share  percent
		Shares []percent
		Level  level `json:",omitzero"`
	}
	return samples[settings]{name: "marshalers", values: []settings{{percent{5}, []percent{{6}}, 0}, {Level: 3}}}
}

func errorSamples() anySamples {
	type rollout struct {
		Step    int
		Failure error
	}
	return samples[rollout]{name: "error", values: []rollout{{Step: 1}, {3, errors.New("no capacity")}}}
}

func referenceSamples() anySamples {
	type link struct{ To kv.Ref[string] }
	return samples[link]{
		name:   "reference",
		values: []link{{}, {kv.RefTo[string]("string/1")}, {kv.RefTo[string]("caf\xe9/\"<é>\"")}},
	}
}
