package replicated_test

import (
	"encoding/json"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/replicated"
)

// jsonState has the types that encoding/json can store too.
type jsonState struct {
	oneField[int8]
	Count   uint64 `json:"count"`
	Ratio   float64
	Small   float32
	Text    string
	Data    []byte
	Pair    [2]bool
	Option  *oneField[*int]
	Lists   [][]string
	ByName  map[string]oneField[map[int16]struct{}]
	Nested  oneField[map[uint8]string]
	Expires time.Time
	Total   *big.Int
}

// wideState also has those that only a Value can store.
type wideState struct {
	Common jsonState
	Binary map[string]string
	ByKey  map[oneField[[2]int8]]bool
}

func drawJSONState(t *rapid.T) jsonState {
	return jsonState{
		oneField: rapid.Make[oneField[int8]]().Draw(t, "embedded"),
		Count:    rapid.Uint64().Draw(t, "count"),
		Ratio:    rapid.Float64().Draw(t, "ratio"),
		Small:    rapid.Float32().Draw(t, "small"),
		Text:     rapid.String().Draw(t, "text"),
		Data:     nilOr[[]byte](t),
		Pair:     rapid.Make[[2]bool]().Draw(t, "pair"),
		Option:   nilOr[*oneField[*int]](t),
		Lists:    [][]string{nilOr[[]string](t), nilOr[[]string](t)},
		ByName:   nilOr[map[string]oneField[map[int16]struct{}]](t),
		Nested:   oneField[map[uint8]string]{nilOr[map[uint8]string](t)},
		Expires:  time.Unix(0, rapid.Int64().Draw(t, "expires")).UTC(),
		Total:    new(big.Int).Lsh(big.NewInt(rapid.Int64Min(1).Draw(t, "total")), 70),
	}
}

// nilOr draws nil too, which rapid.Make does not for a slice or a map.
func nilOr[T any](t *rapid.T) T {
	var none T
	return rapid.OneOf(rapid.Just(none), rapid.Make[T]()).Draw(t, fmt.Sprintf("%T", none))
}

func TestValueRoundTrip(t *testing.T) {
	// Joined bytes can form valid characters, or parts of them.
	part := rapid.SampledFrom([]string{"a", "&", `\`, `"`, "\x00", "\xf0", "\x9f", "\x98", "\x80", "\xed\xb2\x80", "\ufffd", "\U0001f480"})
	binary := rapid.Map(rapid.SliceOf(part), func(parts []string) string { return strings.Join(parts, "") })
	rapid.Check(t, func(t *rapid.T) {
		state := wideState{
			Common: drawJSONState(t),
			Binary: rapid.MapOf(binary, binary).Draw(t, "binary"),
			ByKey:  nilOr[map[oneField[[2]int8]]bool](t),
		}
		snapshot := snapshotOfState(t, state)
		restored := restoredState[wideState](t, snapshot)
		require.Equal(t, state, restored)
		require.Equal(t, snapshot, snapshotOfState(t, restored))
		require.Equal(t, digestOfState(t, state), digestOfState(t, restored))
	})
}

// An application can move from encoding/json to a Value, and back.
func TestValueAgreesWithEncodingJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		state := drawJSONState(t)
		indented, err := json.MarshalIndent(state, "", "\t")
		require.NoError(t, err)
		require.Equal(t, state, restoredState[jsonState](t, string(indented)+"\n"))

		// The earlier build's Restore must make these maps, as a Value does.
		earlier := jsonState{ByName: map[string]oneField[map[int16]struct{}]{}}
		earlier.Nested.F = map[uint8]string{}
		require.NoError(t, json.Unmarshal([]byte(snapshotOfState(t, state)), &earlier))
		if state.Nested.F == nil {
			earlier.Nested.F = nil // encoding/json ignores the null of a struct
		}
		require.Equal(t, state, earlier)
	})
}

// Restore never panics, and a state that it accepts survives the next snapshot.
func FuzzValueRestore(f *testing.F) {
	type state struct {
		wideState
		Chains []*chain
		Raw    json.RawMessage
	}
	f.Add(`{"Binary":{"\udcff":"\ud83d\ude00\n"},"ByKey":{"{\"F\":[1,2]}":true},"Gone":null}`)
	f.Add(`{"Chains":[{"N":1,"Next":{ }},&11],"Raw":{"a":["}",1]}}`)
	f.Add(`{"Common":{"F":1,"count":2,"Ratio":"NaN","Small":-0,"Data":"AA==","Pair":[true,false],"Option":{"F":0}}}`)
	f.Add(`{"Common":{"Expires":"2030-01-01T00:00:00+01:00","Total":12,"Lists":[null,[]],"ByName":{"a":{"F":{"1":{}}}}}}`)
	f.Fuzz(func(t *testing.T, input string) {
		var v replicated.Value[state]
		if err := v.Restore(strings.NewReader(input)); err != nil {
			require.Zero(t, v.State)
			return
		}
		snapshot, err := textOfView(v.Snapshot())
		if err != nil {
			// Package time parses offsets that it refuses to write, such as +24:00.
			require.ErrorContains(t, err, "State.Common.Expires")
			return
		}
		require.Equal(t, snapshot, snapshotOfState(t, restoredState[state](t, snapshot)))
	})
}

// BenchmarkValueSnapshot measures for how long a snapshot pauses Apply.
func BenchmarkValueSnapshot(b *testing.B) {
	type job struct {
		Owner    string
		Attempts int
		Payload  string
	}
	var v replicated.Value[map[string]job]
	v.State = map[string]job{}
	for i := range 100_000 {
		v.State[fmt.Sprint("job-", i)] = job{"worker-7", i, strings.Repeat("x", 32)}
	}
	b.SetBytes(int64(len(snapshotOfState(b, v.State))))
	for b.Loop() {
		v.Snapshot()
	}
}
