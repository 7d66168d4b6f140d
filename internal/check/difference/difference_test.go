//go:build extended

package difference

import (
	"math"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTexts(t *testing.T) {
	x := func(n int) string { return strings.Repeat("x", n) }
	for name, c := range map[string]struct{ a, b, wantA, wantB string }{
		"short":        {"a\n", "b", `"a\n"`, `"b"`},
		"quotes":       {`"a"`, "\"\n", "`\"a\"`", `"\"\n"`},
		"at the end":   {x(200) + "1", x(200) + "2", `(160 equal bytes) "` + x(40) + `1"`, `(160 equal bytes) "` + x(40) + `2"`},
		"at first":     {"1" + x(200), "2", `"1` + x(79) + `" (121 more bytes)`, `"2"`},
		"a prefix":     {x(200), x(201), `(160 equal bytes) "` + x(40) + `"`, `(160 equal bytes) "` + x(41) + `"`},
		"an empty one": {"", x(200), `""`, `"` + x(80) + `" (120 more bytes)`},
		"characters": {
			strings.Repeat("€", 50) + "1", strings.Repeat("€", 50) + "2",
			`(108 equal bytes) "` + strings.Repeat("€", 14) + `1"`, `(108 equal bytes) "` + strings.Repeat("€", 14) + `2"`,
		},
	} {
		a, b := Texts(c.a, c.b)
		assert.Equal(t, c.wantA, a, name)
		assert.Equal(t, c.wantB, b, name)
	}
}

type node struct {
	next   *node
	counts map[string]int
	list   []any
	f      func()
}

func ring(count int) *node {
	n := &node{counts: map[string]int{"a": 1, "b": count, "c": count}}
	n.next = n
	return n
}

func TestFind(t *testing.T) {
	shared := []int{1, 2}
	for name, c := range map[string]struct {
		a, b any
		want *Place
	}{
		"equal":            {ring(1), ring(1), nil},
		"numbers":          {1, 2, &Place{"", "1", "2"}},
		"behind a cycle":   {ring(1), ring(2), &Place{`.counts["b"]`, "1", "2"}},
		"behind a pointer": {node{next: &node{list: []any{"a"}}}, node{next: &node{list: []any{"b"}}}, &Place{".next.list[0]", `"a"`, `"b"`}},
		"types":            {[]any{1}, []any{1.0}, &Place{"[0]", "int(1)", "float64(1)"}},
		"nil and a value":  {nil, "a", &Place{"", "nil", `string("a")`}},
		"nil and empty":    {[]int(nil), []int{}, &Place{"", "[]int(nil)", "[]int{}"}},
		"lengths":          {shared[:1], shared, &Place{"", "length 1", "length 2"}},
		"a missing key":    {map[int]bool{}, map[int]bool{7: true}, &Place{"[7]", "no such key", "true"}},
		"not a number":     {[1]float64{math.NaN()}, [1]float64{math.NaN()}, &Place{"[0]", "NaN", "NaN"}},
	} {
		assert.Equal(t, c.want, Find(c.a, c.b), name)
	}
	assert.Contains(t, Find(node{f: t.Fail}, node{f: t.Fail}).B, "funcs are equal only if both are nil")
}
