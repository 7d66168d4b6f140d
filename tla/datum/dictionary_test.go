//go:build extended

package datum

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDictionaryDecodesWhatItEncodesAlsoWhenItIsFull(t *testing.T) {
	value := func(i int) Datum {
		part := Pair(Singleton(Int(int64(i))), Interval(1, int64(i%3)))
		return Tuple([]Datum{part, Singleton(Tuple([]Datum{part, EmptySet}))})
	}
	var y Dictionary
	var b []byte
	const values = 3 * dictionaryDepths * dictionaryWords
	for i := range values {
		b = y.AppendTo(b, value(i))
	}
	for i := range values {
		got, rest, err := y.Decode(b)
		require.NoError(t, err)
		require.True(t, Equal(value(i), got), "value %d is %v", i, got)
		b = rest
	}
	require.Empty(t, b)
}

func TestDictionarySharesEqualValues(t *testing.T) {
	var y Dictionary
	first := Singleton(String("vote"))
	y.AppendTo(nil, first)
	b := y.AppendTo(nil, Singleton(String("vote")))
	got, _, err := y.Decode(b)
	require.NoError(t, err)
	require.Same(t, first.node, got.node)

	_, _, err = Decode(b)
	require.ErrorIs(t, err, errUnknown)
	_, _, err = new(Dictionary).Decode(b)
	require.ErrorIs(t, err, errUnknown)
}
