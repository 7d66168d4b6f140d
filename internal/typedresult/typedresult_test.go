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
	"github.com/tenet-go/tenet/internal/undecoded"
)

// meaning returns the meaning of a result, or 0 if it has none.
func meaning(result string) uint64 {
	hash, _ := typedresult.Meaning(result)
	return hash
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
		"text after a value":       {`={"A":1}x`, `={"A":1}y`, false},
		"another codec":            {`=a,{b`, `=a,{c`, false},
		"a revised result":         {typedresult.Revised(`={"A":1,"B":2}`, "#why"), `={"B":2,"A":1}`, true},
		"another former text":      {typedresult.Revised("=1", "=3"), typedresult.Revised("=2", "=3"), false},
		"two complaints":           {undecoded.Because("one"), undecoded.Because("two"), true},
	} {
		require.Equal(t, c.equal, typedresult.Equal(c.a, c.b), name)
	}
}

func TestARevisedResultHasBothTexts(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		former := rapid.String().Draw(t, "former")
		current := rapid.String().Draw(t, "current")
		result := typedresult.Revised(former, current)
		require.Equal(t, former, typedresult.Compared(result))
		require.Equal(t, current, typedresult.Current(result))

		// An application without Typed may return any text.
		cut := result[:rapid.IntRange(0, len(result)).Draw(t, "length")]
		require.NotPanics(t, func() { typedresult.Compared(cut) })
	})
}

// Nodes store these hashes.
func TestMeaningIsStable(t *testing.T) {
	require.Equal(t, uint64(0x5681504248eabeb0), meaning(`={"A":[1,null],"B":"x"}`))
	require.Equal(t, uint64(0xfcead217cbbbb86), meaning(`!"sold out"no`))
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
			// Only a value with an object has a meaning.
			hash := meaning(`={"A":` + shuffled(t, value) + "}")
			require.Equal(t, meaning(`={"A":`+text+"}"), hash)
			if other, seen := sorted[hash]; seen {
				require.Equal(t, other, text)
			}
			sorted[hash] = text
		}
	})
}

func TestAnyTextHasAMeaning(t *testing.T) {
	require.NotZero(t, meaning("="+strings.Repeat("[{", 1<<20)))
	rapid.Check(t, func(t *rapid.T) {
		text := rapid.StringOf(rapid.RuneFrom([]rune(`=!{}[]:,"\1`))).Draw(t, "text")
		require.NotPanics(t, func() { meaning(text) })
		require.Equal(t, meaning(`!"sentinel"`), meaning(`!"sentinel"`+text))
	})
}

const order = `={"ID":184467,"Customer":"Ada Lovelace","Items":[3,17],"Paid":true}`

func hashOrder() uint64 { return meaning(order) }

func TestHashingAllocatesNothing(t *testing.T) {
	require.NotZero(t, hashOrder())
	require.Zero(t, testing.AllocsPerRun(100, func() { hashOrder() }))
}

func BenchmarkHash(b *testing.B) {
	for b.Loop() {
		hashOrder()
	}
}
