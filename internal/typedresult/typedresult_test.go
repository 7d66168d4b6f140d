package typedresult_test

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/typedresult"
)

// typed returns a result as if Typed had produced it.
func typed(text string) typedresult.Result {
	mark := typedresult.Now()
	text = strings.Clone(text)
	typedresult.Note(text)
	return mark.Result(text)
}

func TestWhichResultsAreEqual(t *testing.T) {
	for name, c := range map[string]struct {
		a, b  string
		equal bool
	}{
		"reordered fields":         {`={"A":1,"B":true}`, `={"B":true,"A":1}`, true},
		"reordered nested fields":  {`=[{"A":{"X":"}","Y":"\""}}]`, `=[{"A":{"Y":"\"","X":"}"}}]`, true},
		"another message":          {`!"sold out"no item 7`, `!"sold out"item 7: sold out`, true},
		"no sentinel":              {`!""one`, `!""two`, true},
		"invalid UTF-8":            {`="a\ufffd"`, "=\"a\ufffd\"", true},
		"invalid UTF-8 in a name":  {`={"\\\ufffd":1}`, "={\"\\\\\ufffd\":1}", true},
		"the text of an escape":    {`="\\ufffd"`, "=\"\\\ufffd\"", false},
		"another value":            {`={"A":1}`, `={"A":2}`, false},
		"traded values":            {`={"A":1,"B":2}`, `={"A":2,"B":1}`, false},
		"another name":             {`={"A":1}`, `={"a":1}`, false},
		"another field":            {`={"A":1}`, `={"A":1,"B":0}`, false},
		"a reordered array":        {`={"A":[1,2]}`, `={"A":[2,1]}`, false},
		"a field that has moved":   {`={"A":{"B":1},"C":2}`, `={"A":{"B":1,"C":2}}`, false},
		"JSON within a string":     {`="{\"A\":1,\"B\":2}"`, `="{\"B\":2,\"A\":1}"`, false},
		"another sentinel":         {`!"sold out"no`, `!"closed"no`, false},
		"a sentinel with a quote":  {`!"a\"b"no`, `!"a\"c"no`, false},
		"a sentinel, or none":      {`!"sold out"no`, `!""no`, false},
		"a value, or a rejection":  {`="{"`, `!"{"`, false},
		"an object, or an array":   {`=[{}]`, `=[[],{}]`, false},
		"a number, or its literal": {`={"A":1}`, `={"A":"1"}`, false},
	} {
		require.Equal(t, c.equal, typed(c.a).Equal(typed(c.b)), name)
	}
}

func TestOnlyNotedResultsAreComparedByMeaning(t *testing.T) {
	mark := typedresult.Now()
	noted := typed(`={"A":1,"B":2}`)
	require.False(t, mark.Result(strings.Clone(noted.Text)).Equal(typed(`={"B":2,"A":1}`)), "a copy")
	require.False(t, typedresult.Now().Result(noted.Text).Equal(typed(`={"B":2,"A":1}`)), "an earlier note")
	require.True(t, typedresult.Now().Result(noted.Text).Equal(noted), "equal bytes")
}

func TestNotesAreFoundInAnyOrderAndAfterAnOverflow(t *testing.T) {
	mark := typedresult.Now()
	results := []string{typed(`!""a`).Text, typed(`!""b`).Text, typed(`!""c`).Text}
	notes := mark.Since()
	for _, result := range slices.Backward(results) {
		require.True(t, notes.Has(result))
	}
	for range 100_000 {
		typedresult.Note(`!""a query of another group`)
	}
	require.True(t, notes.Has(results[0]))
}

// Nodes store these hashes.
func TestMeaningIsStable(t *testing.T) {
	require.Equal(t, uint64(0x5681504248eabeb0), typedresult.Meaning(`={"A":[1,null],"B":"x"}`))
	require.Equal(t, uint64(0xfcead217cbbbb86), typedresult.Meaning(`!"sold out"no`))
}

// drawValue draws from few values, so that two of them are often nearly equal.
func drawValue(t *rapid.T, depth int) any {
	part := rapid.Custom(func(t *rapid.T) any { return drawValue(t, depth-1) })
	switch rapid.IntRange(0, min(depth, 2)).Draw(t, "kind") {
	case 1:
		return rapid.MapOfN(rapid.SampledFrom([]string{"a", "b", `"`}), part, 0, 3).Draw(t, "object")
	case 2:
		return rapid.SliceOfN(part, 0, 2).Draw(t, "array")
	}
	return rapid.SampledFrom([]any{nil, 1, "1", `\`, "},"}).Draw(t, "scalar")
}

func marshal(t *rapid.T, value any) string {
	text, err := json.Marshal(value)
	require.NoError(t, err)
	return string(text)
}

// shuffled is like marshal, with the fields in any order.
func shuffled(t *rapid.T, value any) string {
	var parts []string
	switch value := value.(type) {
	case map[string]any:
		for _, name := range rapid.Permutation(slices.Sorted(maps.Keys(value))).Draw(t, "order") {
			parts = append(parts, marshal(t, name)+":"+shuffled(t, value[name]))
		}
		return "{" + strings.Join(parts, ",") + "}"
	case []any:
		for _, element := range value {
			parts = append(parts, shuffled(t, element))
		}
		return "[" + strings.Join(parts, ",") + "]"
	}
	return marshal(t, value)
}

// The oracle is encoding/json, which sorts the keys of a map.
func TestMeaningIsThatOfSortedJSON(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		sorted := map[uint64]string{}
		for range 20 {
			value := drawValue(t, 3)
			text := marshal(t, value)
			meaning := typedresult.Meaning("=" + shuffled(t, value))
			require.Equal(t, typedresult.Meaning("="+text), meaning)
			if other, seen := sorted[meaning]; seen {
				require.Equal(t, other, text)
			}
			sorted[meaning] = text
		}
	})
}

func TestAnyTextHasAMeaning(t *testing.T) {
	require.NotZero(t, typedresult.Meaning("="+strings.Repeat("[{", 1<<20)))
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(rapid.RuneFrom([]rune(`=!{}[]:,"\1`))).Draw(t, "text")
		require.NotPanics(t, func() { typedresult.Meaning(text) })
		require.Equal(t, typedresult.Meaning(`!"sentinel"`), typedresult.Meaning(`!"sentinel"`+text))
	})
}

const order = `={"ID":184467,"Customer":"Ada Lovelace","Items":[3,17],"Paid":true}`

func hashOrder() uint64 {
	mark := typedresult.Now()
	typedresult.Note(order)
	if notes := mark.Since(); !notes.Has(order) {
		return 0
	}
	return typedresult.Meaning(order)
}

func TestHashingAllocatesNothing(t *testing.T) {
	require.NotZero(t, hashOrder())
	require.Zero(t, testing.AllocsPerRun(100, func() { hashOrder() }))
}

func BenchmarkHash(b *testing.B) {
	for b.Loop() {
		hashOrder()
	}
}
