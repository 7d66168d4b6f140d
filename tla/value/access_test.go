package value_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/value"
)

func TestElements(t *testing.T) {
	one, two, three := value.Int(1), value.Int(2), value.Int(3)
	require.Equal(t, []value.Value{one, two, three}, value.Set(three, one, two, one).Elements())
	require.Equal(t, []value.Value{three, one, two}, value.Tuple(three, one, two).Elements())
	require.Equal(t, []value.Value{two, one}, value.Record(value.Field{"b", one}, value.Field{"a", two}).Elements(), "in the order of the names")
	require.Empty(t, value.Set().Elements())
	require.Empty(t, value.Tuple().Elements())
	for _, v := range []value.Value{{}, one, value.String("a"), value.Bool(true), value.Model("m")} {
		require.Panics(t, func() { v.Elements() }, "%v", v)
	}
}

func TestUnionAndElement(t *testing.T) {
	one, two, three := value.Int(1), value.Int(2), value.Tuple(value.Int(3), value.String(strings.Repeat("long", 100)))
	require.Equal(t, value.Set(), value.Union())
	require.Equal(t, value.Set(one, two, three), value.Union(value.Set(two, one), value.Set(), value.Set(three, two)))
	require.Equal(t, value.Set(one), value.Union(value.Set(one), value.Set(one)))
	require.Panics(t, func() { value.Union(one) })
	for _, v := range []value.Value{value.Set(one, two, three), three, value.Record(value.Field{"a", two}, value.Field{"b", three})} {
		for i, want := range v.Elements() {
			require.Equal(t, want, v.Element(i))
		}
		require.Panics(t, func() { v.Element(len(v.Elements())) })
	}
	require.Panics(t, func() { one.Element(0) })
}
