package replicated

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
	policy, replaced := replacePolicy{dead: 2, steady: 1}, 0
	rapid.Check(t, func(t *rapid.T) {
		for range 20 {
			var seen []sighting
			var before []Member
			for id := range machine.NodeID(rapid.IntRange(1, 8).Draw(t, "members")) {
				before = append(before, Member{ID: id + 1, Kind: rapid.SampledFrom([]replog.Kind{Voter, Learner, Voter, Witness}).Draw(t, "kind")})
				connected, age := rapid.IntRange(0, 2).Draw(t, "link") != 1, time.Duration(rapid.IntRange(0, 3).Draw(t, "age"))
				seen = append(seen, sighting{before[id], connected, age, rapid.Bool().Draw(t, "ready")})
			}
			count := func(members []Member) (voting, live int) {
				for i, m := range members {
					if m.Kind != Learner {
						if voting++; seen[i].connected {
							live++
						}
					}
				}
				return voting, live
			}
			isDead := func(s sighting) bool { return s.Kind == Voter && !s.connected && s.age >= 2 }
			isSpare := func(s sighting) bool { return s.Kind == Learner && s.connected && s.ready && s.age >= 1 }
			voting, live := count(before)
			dead, spare := policy.choose(seen)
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
