package detector_test

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/machine"
)

// sizes are those of a small group, in which every message says everything, and
// of a large one.
var sizes = map[string]int{"small": 5, "large": 20}

func inGroups(t *testing.T, test func(t *testing.T, g *group)) {
	for name, n := range sizes {
		t.Run(name, func(t *testing.T) { test(t, newGroup(t, n, detector.Config{})) })
	}
}

func TestScenarioF01_AllRestartAtOnce(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		g.crash(2)
		g.run(15 * time.Second)
		require.Empty(t, g.mistakes())
		for id := range g.hosts {
			g.crash(id)
		}
		for id := machine.NodeID(1); int(id) <= len(g.hosts); id++ {
			g.start(id)
		}
		g.run(15 * time.Second)
		require.Empty(t, g.mistakes())
	})
}

func TestScenarioF02_TheFirstHeartbeatCounts(t *testing.T) {
	g := newGroup(t, 2, detector.Config{Heartbeats: estimate.Phi{Interval: time.Second, Threshold: 8}})
	g.run(time.Second / 2)
	g.crash(2)
	g.run(7 * time.Second)
	require.Empty(t, g.mistakes())
}

func TestScenarioF03_APauseDoesNotHideTheNextCrash(t *testing.T) {
	g := newGroup(t, 2, detector.Config{Heartbeats: estimate.Phi{Interval: time.Second, Threshold: 8}})
	g.run(10 * time.Second)
	g.hosts[2].paused = g.now + time.Minute
	g.run(70 * time.Second)
	require.Empty(t, g.mistakes())
	g.crash(2)
	g.run(8 * time.Second)
	require.Empty(t, g.mistakes())
}

// A member that runs for 1.5 ms in each 1.6 s accuses nobody wrongly, so that
// nobody is suspected, except perhaps itself.
func TestScenarioF04_AnOverloadedMemberStartsNoStorm(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		for range 60 {
			g.run(1500 * time.Microsecond)
			g.hosts[1].paused = g.now + 1600*time.Millisecond
			g.run(1600 * time.Millisecond)
		}
		for _, one := range g.told {
			require.EqualValues(t, 1, one.ID, "%+v", one)
		}
	})
}

// A member that hears few answers slows down: the fault may be its own.
func TestScenarioF04_WhoHearsLittleSlowsDown(t *testing.T) {
	g := newGroup(t, 20, detector.Config{})
	count := 0
	g.lost = func(_, to machine.NodeID) bool { count++; return to == 1 && count%8 != 0 }
	g.run(time.Minute)
	strain := func(id machine.NodeID) int { return g.hosts[id].machine.(*detector.Prober).State().Strain }
	require.Greater(t, strain(1), 2)
	require.Zero(t, strain(2))
	g.lost = nil
	g.run(time.Minute)
	require.Zero(t, strain(1))
	require.Empty(t, g.mistakes())
}

// tell gives a node news from another one.
func (g *group) tell(to machine.NodeID, members ...detector.Member) {
	var news []detector.News
	for _, m := range members {
		news = append(news, detector.News{Member: m})
	}
	g.step(g.hosts[to], machine.Receive{From: 3, Message: detector.Tell{News: news}})
}

func TestScenarioF05_DeathPrevailsInTheSameIncarnation(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		member := g.thinks(1, 2)
		require.Equal(t, detector.Alive, member.Status)
		member.Status = detector.Dead
		g.tell(1, member)
		require.Equal(t, member, g.thinks(1, 2))
	})
}

func TestScenarioF07_SuspectsWhoseTimeIsOverAreDead(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		g.crash(2)
		g.run(15 * time.Second)
		suspects := map[machine.NodeID]bool{}
		for _, one := range g.told {
			require.EqualValues(t, 2, one.ID)
			require.NotEqual(t, detector.Alive, one.Status)
			suspects[one.node] = suspects[one.node] || one.Status == detector.Suspect
		}
		require.Len(t, suspects, len(g.hosts)-1)
		require.Len(t, g.deaths(), len(g.hosts)-1)
	})
}

func TestScenarioF08_IncarnationsGrowOverRestarts(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		before := g.thinks(1, 2).Incarnation
		for range 3 {
			g.crash(2)
			g.start(2)
			g.run(2 * time.Second)
			now := g.thinks(1, 2)
			require.Equal(t, detector.Alive, now.Status)
			require.Equal(t, before.Life()+1, now.Incarnation.Life())
			before = now.Incarnation
		}
		require.Empty(t, g.deaths(), "a restart takes less time than a suspicion")
	})
}

func TestScenarioF09_LaterEvidenceOfADeathIsKept(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		dead := func(life uint32) detector.Member {
			return detector.Member{ID: 2, Incarnation: detector.NewIncarnation(life, 0), Status: detector.Dead}
		}
		g.tell(1, dead(1))
		g.tell(1, dead(3))
		old := detector.Member{ID: 2, Incarnation: detector.NewIncarnation(2, 7)}
		g.tell(1, old)
		require.Equal(t, dead(3), g.thinks(1, 2))
	})
}

// A member that has used up its turns begins its next life. One that has used up
// its lives cannot return: it says so, and takes no part.
func TestScenarioF10_IncarnationsDoNotWrap(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		last := detector.Member{ID: 1, Incarnation: detector.NewIncarnation(1, math.MaxUint32), Status: detector.Dead}
		g.tell(1, last)
		g.run(3 * time.Second)
		require.Equal(t, detector.Member{ID: 1, Incarnation: detector.NewIncarnation(2, 0)}, g.thinks(2, 1))

		last = detector.Member{ID: 1, Incarnation: detector.NewIncarnation(detector.MaxLife, 5), Status: detector.Dead}
		g.tell(1, last)
		require.True(t, g.hosts[1].machine.(detector.Node).HasLeft())
		require.Equal(t, last, g.told[len(g.told)-1].Member)

		g.crash(1)
		require.NoError(t, g.hosts[1].storage.Add(detector.Life{Number: detector.MaxLife}))
		g.start(1)
		require.True(t, g.hosts[1].machine.(detector.Node).HasLeft())
		beyond := detector.Tell{News: []detector.News{{Member: detector.Member{ID: 1, Incarnation: detector.NewIncarnation(detector.MaxLife+1, 0)}}}}
		_, err := detector.Codec{}.DecodeMessage(beyond.AppendTo(nil))
		require.ErrorContains(t, err, "a restart counter is 2147483648, expected at most 2147483647")
	})
}

func TestScenarioF11_TheIsolatedFindTheOthersAgain(t *testing.T) {
	for name, isolated := range map[string][]machine.NodeID{"one": {3}, "a third": {1, 4}} {
		t.Run(name, func(t *testing.T) {
			inGroups(t, func(t *testing.T, g *group) {
				g.run(3 * time.Second)
				g.lost = func(from, to machine.NodeID) bool {
					return slices.Contains(isolated, from) != slices.Contains(isolated, to)
				}
				g.run(5 * time.Minute)
				require.Len(t, g.mistakes(), 2*len(isolated)*(len(g.hosts)-len(isolated)), "both sides take each other for dead")
				g.lost = nil
				g.run(time.Minute)
				require.Empty(t, g.mistakes())
			})
		})
	}
}

// A process with an empty disk has the number of a member that was there before,
// and had lived longer.
func TestScenarioF12_AnotherProcessTakesThePlaceOfADeadMember(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		for range 4 {
			g.crash(2)
			g.start(2)
		}
		g.run(3 * time.Second)
		before := g.thinks(1, 2).Incarnation
		require.EqualValues(t, 5, before.Life())
		g.crash(2)
		g.run(15 * time.Second)
		require.Equal(t, detector.Dead, g.thinks(1, 2).Status)
		g.hosts[2].storage = g.protocol.Empty(2)
		g.start(2)
		g.run(10 * time.Second)
		require.Empty(t, g.mistakes())
		now := g.thinks(1, 2).Incarnation
		require.Greater(t, now.Life(), before.Life())
		require.Equal(t, now.Life(), g.hosts[2].storage.(*detector.Storage).Life())
	})
}

func TestScenarioF13_TheRemovedLearnOfIt(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		g.run(3 * time.Second)
		g.lost = func(from, to machine.NodeID) bool { return from == 4 || to == 4 }
		g.run(time.Minute)
		require.Equal(t, detector.Dead, g.thinks(1, 4).Status)
		g.lost, g.told = nil, nil
		g.run(20 * time.Second)
		var own []detector.Status
		for _, one := range g.told {
			if one.node == 4 && one.ID == 4 {
				own = append(own, one.Status)
			}
		}
		require.Equal(t, []detector.Status{detector.Dead, detector.Alive}, own)
	})
}

// A member that has crashed is reported once by each, though messages are lost,
// and old ones come again and again.
func TestScenarioF14_TheDeadStayDead(t *testing.T) {
	inGroups(t, func(t *testing.T, g *group) {
		count := 0
		g.lost = func(machine.NodeID, machine.NodeID) bool { count++; return count%7 == 0 }
		g.run(3 * time.Second)
		old := g.thinks(1, 2)
		g.crash(2)
		for range 40 {
			g.run(time.Second)
			g.tell(1, old)
		}
		g.lost = nil
		g.run(5 * time.Second)
		require.Empty(t, g.mistakes())
		told := map[machine.NodeID]int{}
		for _, death := range g.deaths() {
			require.EqualValues(t, 2, death.ID)
			told[death.node]++
		}
		require.Len(t, told, len(g.hosts)-1)
		for node, times := range told {
			require.Equal(t, 1, times, "node %d", node)
		}
	})
}
