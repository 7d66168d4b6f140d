package clock_test

import (
	"bytes"
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/clock"
)

func hybrid(t require.TestingT, ahead time.Duration, last clock.Timestamp) *clock.Hybrid {
	h, err := clock.NewHybrid(ahead, last)
	require.NoError(t, err)
	return h
}

// TestTimestampsFollowCauses: whatever the physical clocks of three nodes do, a
// timestamp is later than all that the node knew, and not far ahead of the
// fastest clock that was accepted.
func TestTimestampsFollowCauses(t *testing.T) {
	const ahead = 10
	rapid.Check(t, func(t *rapid.T) {
		clocks := []*clock.Hybrid{hybrid(t, ahead, clock.Timestamp{}), hybrid(t, ahead, clock.Timestamp{}), hybrid(t, ahead, clock.Timestamp{})}
		var sent []clock.Timestamp
		fastest := int64(0)
		for range rapid.IntRange(1, 50).Draw(t, "steps") {
			h := clocks[rapid.IntRange(0, 2).Draw(t, "node")]
			wall := rapid.Int64Range(0, 30).Draw(t, "physical")
			before := h.Last()
			if len(sent) == 0 || rapid.Bool().Draw(t, "sends") {
				fastest = max(fastest, wall)
				now := h.Now(time.Unix(0, wall))
				require.Equal(t, 1, now.Compare(before))
				require.GreaterOrEqual(t, now.Wall, wall)
				sent = append(sent, now)
				continue
			}
			m := rapid.SampledFrom(sent).Draw(t, "message")
			now, err := h.Receive(m, time.Unix(0, wall))
			if m.Wall > wall+ahead {
				require.ErrorIs(t, err, clock.ErrAhead)
				require.Equal(t, before, h.Last(), "a refused timestamp changes nothing")
				continue
			}
			fastest = max(fastest, wall)
			require.NoError(t, err)
			require.Equal(t, 1, now.Compare(before))
			require.Equal(t, 1, now.Compare(m))
			require.Equal(t, now, h.Last())
			require.LessOrEqual(t, now.Wall, fastest)
		}
	})
}

// TestTimestampsSortAsBytes: so they can be parts of keys.
func TestTimestampsSortAsBytes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := clock.Timestamp{Wall: rapid.Int64().Draw(t, "a"), Logical: rapid.Uint32().Draw(t, "a")}
		b := clock.Timestamp{Wall: rapid.SampledFrom([]int64{a.Wall, rapid.Int64().Draw(t, "b")}).Draw(t, "wall"), Logical: rapid.Uint32().Draw(t, "b")}
		require.Equal(t, a.Compare(b), bytes.Compare(a.AppendTo(nil), b.AppendTo(nil)))
		require.Equal(t, a == b, a.String() == b.String())
		decoded, err := clock.DecodeTimestamp(a.AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, a, decoded)
	})
}

func TestABoundIsNeeded(t *testing.T) {
	for _, ahead := range []time.Duration{0, -time.Second} {
		_, err := clock.NewHybrid(ahead, clock.Timestamp{})
		require.ErrorContains(t, err, "expected more than 0")
	}
}

// TestScenarioC13_TheClockCountsOnWithinOneInstant: the physical clock stands
// still, or goes back, and the timestamps ascend all the same.
func TestScenarioC13_TheClockCountsOnWithinOneInstant(t *testing.T) {
	h := hybrid(t, time.Second, clock.Timestamp{})
	now := time.Unix(1000, 0)
	wall := now.UnixNano()
	require.Equal(t, clock.Timestamp{Wall: wall}, h.Now(now))
	require.Equal(t, clock.Timestamp{Wall: wall, Logical: 1}, h.Now(now))
	require.Equal(t, clock.Timestamp{Wall: wall, Logical: 2}, h.Now(now.Add(-time.Hour)))
	received, err := h.Receive(clock.Timestamp{Wall: wall, Logical: 7}, now)
	require.NoError(t, err)
	require.Equal(t, clock.Timestamp{Wall: wall, Logical: 8}, received)
	received, err = h.Receive(clock.Timestamp{Wall: wall, Logical: 3}, now)
	require.NoError(t, err)
	require.Equal(t, clock.Timestamp{Wall: wall, Logical: 9}, received)

	full := hybrid(t, time.Second, clock.Timestamp{Wall: wall, Logical: math.MaxUint32})
	require.Equal(t, clock.Timestamp{Wall: wall + 1}, full.Now(now), "the logical part has no end")
}

// TestScenarioC14_OneFastClockDoesNotPullTheOthers: what a fast node sends is
// refused, and the error says by how much it is ahead.
func TestScenarioC14_OneFastClockDoesNotPullTheOthers(t *testing.T) {
	now := time.Unix(1000, 0)
	fast, h := hybrid(t, time.Second, clock.Timestamp{}), hybrid(t, time.Second, clock.Timestamp{})
	h.Now(now)
	before := h.Last()
	_, err := h.Receive(fast.Now(now.Add(time.Hour)), now)
	require.ErrorIs(t, err, clock.ErrAhead)
	var ahead *clock.AheadError
	require.ErrorAs(t, err, &ahead)
	require.Equal(t, time.Hour, ahead.By)
	require.EqualError(t, err, "clock: the timestamp 1970-01-01T01:16:40.000000000Z+0 is 1h0m0s ahead of this node's clock, expected at most 1s: "+
		"the sender's clock is fast or this node's is slow; compare both with a time server")
	require.Equal(t, before, h.Last())

	_, err = h.Receive(clock.Timestamp{Wall: math.MaxInt64}, time.Unix(-1000, 0))
	require.ErrorIs(t, err, clock.ErrAhead, "a difference that does not fit into a Duration")
	_, err = hybrid(t, math.MaxInt64, clock.Timestamp{}).Receive(clock.Timestamp{Wall: math.MaxInt64, Logical: math.MaxUint32}, now)
	require.ErrorIs(t, err, clock.ErrAhead, "no timestamp is later than this one")
	accepted, err := h.Receive(clock.Timestamp{Wall: now.Add(time.Second).UnixNano()}, now)
	require.NoError(t, err)
	require.Equal(t, clock.Timestamp{Wall: now.Add(time.Second).UnixNano(), Logical: 1}, accepted)
}
