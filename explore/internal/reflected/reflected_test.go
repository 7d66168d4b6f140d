//go:build extended

package reflected

import (
	"bytes"
	"io"
	"math"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

// tree has every kind of reference, all in unexported fields.
type tree struct {
	n      int8
	s      [2]string
	lists  [2][]byte
	next   *tree
	byName map[string]*tree
	set    map[any]bool
	any    [1]any
}

// build makes a tree from a list of choices, so that equal lists give equal
// trees in separate memory. Missing choices are 0.
func build(choices []int) *tree {
	choose := func() (c int) {
		if len(choices) > 0 {
			c, choices = choices[0], choices[1:]
		}
		return c
	}
	texts := []string{"", "\x00", "\x01", "\x01\x00", `", "`, "nil"}
	keys := []any{nil, 0, uint(0), "", false, [1]int8{}}
	var grow func() *tree
	grow = func() *tree {
		t := &tree{n: int8(choose()), s: [2]string{texts[choose()], texts[choose()]}}
		for i := range t.lists {
			if c := choose(); c > 0 {
				t.lists[i] = []byte(texts[c-1])
			}
		}
		switch choose() {
		case 1:
			t.next = grow()
		case 2:
			t.byName = map[string]*tree{texts[choose()]: grow(), texts[choose()]: nil}
		case 3:
			t.set = map[any]bool{keys[choose()]: true, keys[choose()]: false, keys[choose()]: true}
		case 4:
			t.any[0] = []any{grow(), *grow()}
		case 5:
			t.any[0] = []any{(*tree)(nil), []int(nil), []int{}, 0.0, 1i, nil}[choose()]
		}
		return t
	}
	return grow()
}

// overwrite changes all memory that is reachable from t.
func overwrite(t *tree) {
	if t == nil {
		return
	}
	for _, list := range t.lists {
		copy(list, "xx")
	}
	overwrite(t.next)
	for _, child := range t.byName {
		overwrite(child)
	}
	clear(t.byName)
	clear(t.set)
	if list, ok := t.any[0].([]any); ok {
		byValue := list[1].(tree)
		overwrite(list[0].(*tree))
		overwrite(&byValue)
		clear(list)
	}
	*t = tree{n: -1}
}

var choices = rapid.SliceOfN(rapid.IntRange(0, 5), 12, 40)

func encode(t require.TestingT, x any) []byte {
	b, err := Append(nil, x)
	require.NoError(t, err)
	return b
}

func TestOnlyEqualValuesShareAnEncodingOrDescription(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := choices.Draw(t, "choices")
		a := build(list)
		for range 20 { // similar values are the most likely to collide
			i, j := rapid.IntRange(0, 11).Draw(t, "i"), rapid.IntRange(0, len(list)-1).Draw(t, "j")
			list[i], list[j] = list[j], list[i]
			b := build(list)
			equal := reflect.DeepEqual(a, b)
			require.Equal(t, equal, bytes.Equal(encode(t, a), encode(t, b)))
			require.Equal(t, equal, bytes.HasPrefix(encode(t, a), encode(t, b)), "encodings can be concatenated")
			require.Equal(t, equal, String(a) == String(b))
			a = b
		}
	})
}

func TestClonesShareNoMemory(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		list := choices.Draw(t, "choices")
		original := build(list)
		c := Clone(original)
		require.Equal(t, build(list), c)
		encode(t, []*tree{original, c}) // fails if they share memory
		overwrite(c)
		require.Equal(t, build(list), original)
	})
}

func TestSimilarValuesDiffer(t *testing.T) {
	type local int
	outer := local(0)
	{
		type local int
		encodings, texts := map[string]bool{}, map[string]bool{}
		values := []any{
			outer, local(0), 0, 0.0, math.Copysign(0, -1), nil, (*int)(nil), new(int), new(*int), map[int]int(nil), map[int]int{},
			[2]string{"a", ""}, [2]string{"", "a"}, [][]int{{}, {1}}, [][]int{{1}, {}}, []struct{}{{}}, []struct{}{{}, {}},
		}
		for _, v := range values {
			encodings[string(encode(t, v))], texts[String(v)] = true, true
		}
		require.Len(t, encodings, len(values))
		require.Len(t, texts, len(values))
	}
}

func TestUnsupportedValues(t *testing.T) {
	loop, list, table, shared := &tree{}, []any{nil}, map[int]any{}, []byte("abc")
	loop.next, list[0], table[7] = loop, list, table
	for want, v := range map[string]any{
		"(*reflected.tree).next: it is part of a cycle":    loop,
		"[0]: it is part of a cycle":                       list,
		"[7]: it is part of a cycle":                       table,
		".lists[1]: it is part of a cycle, or shares":      tree{lists: [2][]byte{shared[:1], shared[2:]}},
		"[1]: it is part of a cycle, or shares":            []any{&shared[2], shared},
		".any[0]: a func() cannot be copied":               tree{any: [1]any{func() {}}},
		"a chan int cannot be copied":                      make(chan int),
		"NaN is not equal to itself":                       math.NaN(),
		"*errors.errorString is identified by its address": io.EOF,
		".loc: a *time.Location is identified":             time.Unix(0, 0),
	} {
		_, err := Append(nil, v)
		require.ErrorContains(t, err, want)
		require.NotEmpty(t, Describe(v))
	}
}

func TestDescribe(t *testing.T) {
	require.Equal(t, []string{`votes: {-1: "c", 2: "b", 10: "a"}`, "month: May(5)", "last: &[1, 2]", "f: <func>", "v: uint8(1)"},
		Describe(&struct {
			votes map[int]string
			month time.Month
			last  *[]int
			f     func()
			v     any
		}{map[int]string{10: "a", 2: "b", -1: "c"}, time.May, &[]int{1, 2}, func() {}, uint8(1)}))
}

func TestDescribeLimitsSharedParts(t *testing.T) {
	var x any = 1
	for range 60 { // 2^60 paths
		x = &[2]any{x, x}
	}
	require.Contains(t, Describe(x)[0], "<shared>")
}
