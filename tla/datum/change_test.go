package datum_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/tla/datum"
)

// TestChangesAreWhatTheyStandFor compares changes with the operations that make
// the same values at once.
func TestChangesAreWhatTheyStandFor(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		one := sorts(2).Draw(t, "sort")
		dice := random(t)
		next := func() datum.Datum { return disguised(datum.FromValue(one(t)), dice) }
		var elems []datum.Datum
		for range rapid.IntRange(1, 12).Draw(t, "size") {
			elems = append(elems, next())
		}
		x := next()

		set := datum.Set(append([]datum.Datum(nil), elems...))
		var c datum.Change
		c.Include(set, x)
		requireValue(t, datum.Include(set, x), &c)

		inner := datum.Tuple(elems)
		outer := datum.Pairs([]datum.Datum{datum.String("a"), datum.String("b")}, []datum.Datum{inner, datum.EmptyTuple})
		at := datum.Int(int64(rapid.IntRange(1, len(elems)).Draw(t, "at")))
		c.Begin(outer)
		value, found, known := c.Enter(outer, datum.String("a"))
		require.True(t, found && known)
		require.Equal(t, inner, value)
		value, found, known = c.Enter(inner, at)
		require.True(t, found && known)
		require.Equal(t, elems[at.Int()-1], value)
		c.Set(x)
		changed, _ := datum.With(inner, at, x)
		want, _ := datum.With(outer, datum.String("a"), changed)
		requireValue(t, want, &c)
	})
}

func requireValue(t *rapid.T, want datum.Datum, c *datum.Change) {
	hash := c.Hash()
	require.Equal(t, want.Hash(), hash)
	if known := c.Known(); !known.IsUnmade() {
		require.True(t, datum.Equal(want, known))
	}
	got := c.Make()
	require.True(t, datum.Equal(want, got), "%v, expected %v", got, want)
	require.Equal(t, hash, got.Hash())
	require.Equal(t, got, c.Known())
}

func TestPointsThatAreNoPlacesOfChanges(t *testing.T) {
	var c datum.Change
	f := parsed(`<<<<<<<<<<1>>>>>>>>>>`)
	c.Begin(f)
	_, found, known := c.Enter(f, datum.Int(2))
	require.False(t, found)
	require.True(t, known, "2 is not in the domain")
	for range 4 {
		f, _, known = c.Enter(f, datum.Int(1))
		require.True(t, known)
	}
	_, _, known = c.Enter(f, datum.Int(1))
	require.False(t, known, "it is too deep")

	rule := datum.Lambda(datum.Nat, func(x datum.Datum) datum.Datum { return x })
	c.Begin(rule)
	_, _, known = c.Enter(rule, datum.Int(1))
	require.False(t, known)
	require.Panics(t, func() { c.Enter(datum.Int(1), datum.Int(1)) })
}

// Changes that keep the value add nothing to the hash, so only the place tells
// them apart.
func TestPatternsOfDifferentPointsHaveDifferentKeys(t *testing.T) {
	f, keys := parsed(`<<0, 0>>`), map[uint64]bool{}
	for _, arg := range []int64{1, 2} {
		var c datum.Change
		c.Begin(f)
		c.Enter(f, datum.Int(arg))
		c.Set(datum.Int(0))
		_, key, plain := c.Pattern()
		require.True(t, plain)
		keys[key] = true
	}
	require.Len(t, keys, 2)
}
