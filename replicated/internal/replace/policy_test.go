package replace

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

func TestReplacementRaisesFaultTolerance(t *testing.T) {
	p, replaced := policy{dead: 2, steady: 1}, 0
	rapid.Check(t, func(t *rapid.T) {
		for range 20 {
			var seen []observation
			var before []replog.Member
			for id := range machine.NodeID(rapid.IntRange(1, 8).Draw(t, "members")) {
				before = append(before, replog.Member{ID: id + 1, Kind: rapid.SampledFrom([]replog.Kind{replog.Voter, replog.Learner, replog.Voter, replog.Witness}).Draw(t, "kind")})
				connected, age := rapid.IntRange(0, 2).Draw(t, "link") != 1, time.Duration(rapid.IntRange(0, 3).Draw(t, "age"))
				seen = append(seen, observation{before[id], connected, age, rapid.Bool().Draw(t, "ready")})
			}
			count := func(members []replog.Member) (voting, live int) {
				for i, m := range members {
					if m.Kind != replog.Learner {
						if voting++; seen[i].connected {
							live++
						}
					}
				}
				return voting, live
			}
			isDead := func(s observation) bool { return s.Kind == replog.Voter && !s.connected && s.age >= 2 }
			isSpare := func(s observation) bool { return s.Kind == replog.Learner && s.connected && s.ready && s.age >= 1 }
			voting, live := count(before)
			dead, spare := p.choose(seen)
			require.Equal(t, slices.ContainsFunc(seen, isDead), dead != 0)
			require.Equal(t, dead != 0 && slices.ContainsFunc(seen, isSpare) && 2*live > voting, spare != 0)
			if spare != 0 {
				replaced++
				after := swapped(before, dead, spare)
				votingAfter, liveAfter := count(after)
				require.True(t, isDead(seen[dead-1]) && isSpare(seen[spare-1]))
				require.Equal(t, [2]int{voting, live + 1}, [2]int{votingAfter, liveAfter})
				require.NoError(t, replog.CheckChange(before, after))
			}
		}
	})
	require.Positive(t, replaced)
}

func TestAStallLastsWhileAFollowerStaysAtOneIndex(t *testing.T) {
	now := time.Now()
	log := replog.State{Committed: 9, Followers: []replog.Follower{{ID: 2, Match: 9}, {ID: 3, Match: 4}, {ID: 4, Match: 4}, {ID: 5, Match: 9}}}
	lagging := map[machine.NodeID]uint64{5: 3}
	s := stalls{}.next(now, log, lagging)
	log.Followers[2].Match++
	s = s.next(now.Add(time.Second), log, lagging)
	require.Equal(t, []time.Duration{0, time.Second, 0, time.Second}, []time.Duration{s[2].length, s[3].length, s[4].length, s[5].length})
}
