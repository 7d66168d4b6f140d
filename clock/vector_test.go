package clock_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/clock"
)

// vectors draws vectors of few nodes and events, so that many are related.
func vectors() *rapid.Generator[clock.Vector] {
	return rapid.Custom(func(t *rapid.T) clock.Vector {
		var v clock.Vector
		for node := range uint64(4) {
			v.Learn(clock.Dot{Node: node, Count: rapid.Uint64Range(0, 3).Draw(t, "count")})
		}
		return v
	})
}

// TestVectorsAreSetsOfEvents compares each operation with the same operation on
// sets of events.
func TestVectorsAreSetsOfEvents(t *testing.T) {
	events := func(v clock.Vector) map[clock.Dot]bool {
		known := map[clock.Dot]bool{}
		for node := range uint64(4) {
			for count := uint64(1); count <= 4; count++ {
				if d := (clock.Dot{Node: node, Count: count}); v.Has(d) {
					known[d] = true
				}
			}
		}
		return known
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b := vectors().Draw(t, "a"), vectors().Draw(t, "b")
		known, other := events(a), events(b)
		union, less, more := map[clock.Dot]bool{}, false, false
		for d := range known {
			union[d] = true
			more = more || !other[d]
		}
		for d := range other {
			union[d] = true
			less = less || !known[d]
		}
		require.Equal(t, map[[2]bool]clock.Order{
			{false, false}: clock.Equal, {true, false}: clock.Before, {false, true}: clock.After, {true, true}: clock.Concurrent,
		}[[2]bool{less, more}], a.Compare(b), "%v and %v", a, b)

		sum := a.Clone()
		sum.Merge(b)
		require.Equal(t, union, events(sum))
		require.Equal(t, known, events(a), "a clone shares nothing")
		require.Equal(t, other, events(b))

		next := a.Clone()
		d := next.Next(2)
		require.False(t, a.Has(d))
		known[d] = true
		require.Equal(t, known, events(next))
	})
}

// TestVectorsAreCanonical: equal vectors have equal encodings, and are decoded
// from them.
func TestVectorsAreCanonical(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b := vectors().Draw(t, "a"), vectors().Draw(t, "b")
		require.Equal(t, a.Compare(b) == clock.Equal, string(a.AppendTo(nil)) == string(b.AppendTo(nil)))
		require.Equal(t, a.Compare(b) == clock.Equal, a.String() == b.String())
		decoded, err := clock.DecodeVector(a.AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, clock.Equal, a.Compare(decoded))
		n := 0
		for node, count := range a.All() {
			require.Equal(t, count, a.Count(node))
			n++
		}
		require.Equal(t, a.Len(), n)
	})
}

func TestDecodersSayWhatIsWrong(t *testing.T) {
	for want, b := range map[string][]byte{
		"the number of nodes is cut off":                  {},
		"the number of nodes is not in its shortest form": {0x81, 0},
		"the number of nodes is 9, but 2 bytes":           {9, 1, 1},
		"node 1 after node 1, expected them":              {2, 1, 1, 1, 1},
		"the count of node 1 is 0, expected 1 to":         {1, 1, 0},
		"the count of node 1 is 9223372036854775808,":     {1, 1, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 1},
		"the encoding has ended, but 1 bytes":             {0, 0},
	} {
		v, err := clock.DecodeVector(b)
		require.ErrorIs(t, err, clock.ErrMalformed)
		require.ErrorContains(t, err, "clock: version vector: ")
		require.ErrorContains(t, err, want)
		require.Zero(t, v)
	}
	_, err := clock.DecodeDotted([]byte{1, 2, 1, 1, 2})
	require.ErrorContains(t, err, "clock: dotted version vector: malformed encoding")
	require.ErrorContains(t, err, "the write 1:2 is in its own past")
	_, err = clock.DecodeTimestamp([]byte{1, 2, 3})
	require.EqualError(t, err, "clock: timestamp: malformed encoding: 3 bytes, expected 12")
}

// TestScenarioC07_AShortenedVectorInventsAnOrder: of two concurrent states, one
// seems to be older if its vector loses an entry. So no operation removes one,
// however many nodes there are.
func TestScenarioC07_AShortenedVectorInventsAnOrder(t *testing.T) {
	var a, b clock.Vector
	for node := range uint64(1000) {
		a.Next(node)
	}
	b.Merge(a)
	a.Next(0)
	b.Next(999)
	require.Equal(t, clock.Concurrent, a.Compare(b))
	a.Merge(b)
	require.Equal(t, 1000, a.Len())
	require.Equal(t, clock.After, a.Compare(b))
}

// TestScenarioC02_VectorsAreMergedByNode: two vectors of the same length with
// entries of different nodes.
func TestScenarioC02_VectorsAreMergedByNode(t *testing.T) {
	var a, b clock.Vector
	a.Learn(clock.Dot{Node: 1, Count: 5})
	a.Learn(clock.Dot{Node: 3, Count: 1})
	b.Learn(clock.Dot{Node: 2, Count: 7})
	b.Learn(clock.Dot{Node: 3, Count: 2})
	a.Merge(b)
	require.Equal(t, "{1:5 2:7 3:2}", a.String())
}

// TestAfterTheHighestCount: Next neither wraps nor names an event again.
func TestAfterTheHighestCount(t *testing.T) {
	var v clock.Vector
	v.Learn(clock.Dot{Node: 1, Count: clock.MaxCount})
	_, err := clock.DecodeVector(v.AppendTo(nil))
	require.NoError(t, err)
	require.Equal(t, clock.Dot{Node: 1, Count: clock.MaxCount + 1}, v.Next(1))
	_, err = clock.DecodeVector(v.AppendTo(nil))
	require.ErrorIs(t, err, clock.ErrMalformed)
}

func FuzzDecode(f *testing.F) {
	f.Add([]byte{})
	f.Add([]byte{2, 1, 1, 2, 3})
	f.Add([]byte{1, 4, 2, 1, 3, 2, 9})
	f.Add(clock.Timestamp{Wall: 5, Logical: 6}.AppendTo(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if v, err := clock.DecodeVector(b); err == nil {
			require.Equal(t, b, v.AppendTo(nil))
		}
		if d, err := clock.DecodeDotted(b); err == nil {
			require.Equal(t, b, d.AppendTo(nil))
		}
		if s, err := clock.DecodeTimestamp(b); err == nil {
			require.Equal(t, b, s.AppendTo(nil))
		}
	})
}
