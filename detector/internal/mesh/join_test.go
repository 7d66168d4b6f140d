//go:build extended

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
		w := newWorld(t, 5)
		w.partition("m4")
		p := w.at["m4"]
		for ; len(p.live) > 0; w.run(time.Second) {
			require.Less(t, w.now, 5*time.Minute)
		}
		w.run(duration)
		w.cut = nil
		require.Equal(t, 1, w.joinSeeds(p, "m1").Reached)
		require.Len(t, p.Members(), 5, "after %v", duration)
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
	for seed, members := range map[string]int{"m0": 2, "other": 1} {
		w := newWorld(t, 2)
		w.run(10 * time.Second)
		w.kill(w.at["m0"])
		w.run(10 * time.Second)
		w.setSeeds(w.at["m1"], seed, "new")
		w.run(time.Second)
		restarted := w.join("m0")
		w.run(time.Second) // less than the time until the next round
		require.Len(t, restarted.Members(), members, seed)
	}
}
