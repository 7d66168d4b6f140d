package logclock

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/rsm"
)

func TestAMinorityOfWrongClocksChangesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const earliest, latest = 1000, 1010
		voters := rapid.IntRange(1, 7).Draw(t, "voters")
		wrong := rapid.IntRange(0, (voters-1)/2).Draw(t, "wrong")
		clocks := slices.Concat(
			rapid.SliceOfN(rapid.Uint64Range(earliest, latest), voters-wrong, voters-wrong).Draw(t, "right clocks"),
			rapid.SliceOfN(rapid.Uint64(), wrong, wrong).Draw(t, "wrong or unknown clocks"))
		reached := reachedByMajority(clocks)
		require.GreaterOrEqual(t, reached, uint64(earliest))
		require.LessOrEqual(t, reached, uint64(latest))
	})
}

func TestWhatAMajorityHasReached(t *testing.T) {
	for name, c := range map[string]struct {
		clocks []uint64
		want   uint64
	}{
		"no voter":                    {nil, 0},
		"two voters":                  {[]uint64{900, 5}, 5},
		"one unknown, and one ahead":  {[]uint64{900, 0, 5}, 5},
		"one unknown, and one behind": {[]uint64{1, 0, 5}, 1},
		"a majority is unknown":       {[]uint64{0, 900, 0}, 0},
		"half are ahead":              {[]uint64{900, 5, 900, 6}, 6},
	} {
		require.Equal(t, c.want, reachedByMajority(c.clocks), name)
	}
}

func TestPace(t *testing.T) {
	var p pace
	begin := time.Now()
	after := func(seconds int) time.Time { return begin.Add(time.Duration(seconds) * time.Second) }

	require.Equal(t, uint64(10_000), p.next(10_000, 9_000, begin), "the usual case")
	require.Equal(t, uint64(10_000), p.next(10_000, 10_500, begin), "a little ahead, the log's time waits")

	require.Equal(t, uint64(20_000), p.next(10_000, 20_000, begin))
	require.Equal(t, uint64(29_000), p.next(20_000, 20_000, after(10)), "far ahead, it keeps running")
	require.Equal(t, uint64(38_000), p.next(30_000, 29_000, after(20)))
	require.Equal(t, uint64(50_000), p.next(30_000, 50_000, after(20)), "another leader has moved it")
	require.Equal(t, uint64(59_000), p.next(40_000, 50_000, after(30)))
	require.Equal(t, uint64(310_000), p.next(310_000, 59_000, after(300)), "the clocks have caught up")
	require.False(t, p.isAhead())
}

func TestOnlyTheTimeOfAnEntryIsReplaced(t *testing.T) {
	encode := func(e rsm.Entry) string { return string(e.AppendTo(nil)) }
	command := rsm.Command{Session: 3, Seq: 300, Acknowledged: 2, Now: 1 << 60, Data: "data"}
	stamped := command
	stamped.Now = 7

	require.Equal(t, encode(stamped), withTime(encode(command), 7))
	require.Equal(t, encode(rsm.Register{Now: 7}), withTime(encode(rsm.Register{Now: 1}), 7))
	for _, other := range []string{encode(rsm.RequireVersion{Version: 2}), "\xffverify", ""} {
		require.Equal(t, other, withTime(other, 7))
	}
}
