package mesh

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func (w *world) setSeeds(p *process, seeds ...string) {
	p.seeds = seeds
	w.call(p, func(now time.Duration) { p.ReplaceSeeds(now, len(seeds) > 0) })
}

// joinSeeds returns within a tenth of a millisecond of the result, so that the
// caller sees the members of that moment.
func (w *world) joinSeeds(p *process, seeds ...string) JoinResult {
	w.setSeeds(p, seeds...)
	p.joined = nil
	w.call(p, p.Join)
	for begun := w.now; p.joined == nil; w.run(100 * time.Microsecond) {
		if w.now-begun > time.Minute {
			w.Fatal("the join does not end")
		}
	}
	return *p.joined
}

// addCluster starts n0, n1, ..., with n0 as their seed.
func (w *world) addCluster(size int) {
	for i := range size {
		name := fmt.Sprint("n", i)
		w.start(Member{Name: name, Addr: name}, "n0")
	}
	w.run(10 * time.Second)
}

// A list of 100 members has several pages.
func TestAJoinMergesTwoClusters(t *testing.T) {
	for _, loss := range []float64{0, 0.05} {
		w := newWorld(t, 20)
		w.addCluster(100)
		w.loss = loss
		p := w.at["m7"]
		require.Equal(t, 2, w.joinSeeds(p, "m0", "n3").Reached)
		if loss == 0 {
			require.Len(t, p.Members(), 120)
		}
		w.converge(30 * time.Second)
	}
}

// At first, the other side is still remembered as failed, and must refute that.
func TestAJoinEndsAPartition(t *testing.T) {
	for _, duration := range []time.Duration{0, 2 * time.Minute} {
		for size := 2; size <= 8; size++ {
			w := newWorld(t, size)
			w.partition("m1")
			p := w.at["m1"]
			for ; len(p.live) > 0; w.run(time.Second) {
				require.Less(t, w.now, 5*time.Minute)
			}
			w.run(duration)
			w.cut = nil
			require.Equal(t, 1, w.joinSeeds(p, "m0").Reached)
			require.Len(t, p.Members(), size, "after %v", duration)
		}
	}
}

func TestAJoinCountsSeedsBehindOtherAddresses(t *testing.T) {
	w := newWorld(t, 3)
	p := w.start(Member{Name: "new", Addr: "new"})
	w.at["own alias"] = p
	w.at["alias"] = w.at["m1"]
	result := w.joinSeeds(p, "own alias", "alias")
	require.Equal(t, 1, result.Reached)
	require.Empty(t, result.Missed)
}

func TestARoundFindsANewSeedAmongManyMembers(t *testing.T) {
	w := newWorld(t, 60)
	seeds := append(namesAt(w.at["m0"]), "")
	for i := range 10 {
		name := fmt.Sprint("n", i)
		lone := w.start(Member{Name: name, Addr: name})
		seeds[len(seeds)-1] = name
		w.setSeeds(w.at["m1"], seeds...)
		w.run(100 * time.Millisecond)
		require.Contains(t, namesAt(lone), "m1")
	}
}

func TestAMissingSeedIsRecalledOnlyWhileItIsListed(t *testing.T) {
	for _, c := range []struct {
		seeds   []string
		members int
	}{{[]string{"m0", "new"}, 3}, {[]string{"new"}, 1}, {nil, 1}} {
		w := newWorld(t, 3)
		w.run(10 * time.Second)
		w.kill(w.at["m0"])
		w.run(10 * time.Second)
		for _, p := range w.processes {
			p.seeds = c.seeds
			p.ReplaceSeeds(w.now-p.started, len(c.seeds) > 0)
			p.Take() // the lookup takes a second
			w.later(w.now+time.Second, p, func(now time.Duration) { p.Resolved(now, c.seeds) })
		}
		w.run(5 * time.Second) // until the greetings of that round have ended

		restarted := w.join("m0")
		w.run(time.Second) // the next round is later
		require.Len(t, restarted.Members(), c.members, c.seeds)
	}
}

func TestAMemberThatIsNoLongerASeedStartsNoCluster(t *testing.T) {
	w := newWorld(t, 1)
	p := w.start(Member{Name: "new", Addr: "new"}, "new")
	w.run(time.Second)
	w.setSeeds(p, "silent")
	w.run(time.Minute)
	require.False(t, p.Ready())
}

func TestAJoinWhoseLookupFailsKeepsTheGreetingsOfTheRound(t *testing.T) {
	w := newWorld(t, 1)
	w.partition("new")
	p := w.start(Member{Name: "new", Addr: "new"}, "new", "m0")
	w.run(time.Second)

	p.seeds = []string{"new"} // m0 does not resolve this time
	w.call(p, p.Join)
	w.run(100 * time.Millisecond)
	w.cut = nil
	w.run(time.Second)
	require.Len(t, p.Members(), 2)
}
