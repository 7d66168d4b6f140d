package mesh

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func namesAt(p *process) (names []string) {
	for _, m := range p.Members() {
		names = append(names, m.Name)
	}
	return names
}

// A member fails, and a member of an unrelated cluster gets its address. That one has
// even its name, as it does with the default name.
func TestAReusedAddressMergesNoClusters(t *testing.T) {
	for name, vacancy := range map[string]time.Duration{"at once": 0, "when the member is forgotten": 2 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, 3)
			other := w.start(Member{Name: "n0", Addr: "n0"})
			w.kill(w.at["m2"])
			w.run(vacancy)
			w.start(Member{Name: "m2", Addr: "m2"}, "n0")
			w.run(5 * time.Minute)
			require.Equal(t, []string{"m0", "m1"}, namesAt(w.at["m0"]))
			require.Equal(t, []string{"m2", "n0"}, namesAt(other))
		})
	}
}

func TestALoneNeighborAtAReusedAddressStaysAlone(t *testing.T) {
	w := newWorld(t, 3)
	w.kill(w.at["m2"])
	lone := w.start(Member{Name: "n0", Addr: "m2"}, "m2")
	w.run(5 * time.Minute)
	require.Equal(t, []string{"n0"}, namesAt(lone))
}

// The manual states this limit: a seed is trusted.
func TestTheReusedAddressOfASeedMergesClusters(t *testing.T) {
	w := newWorld(t, 3)
	w.start(Member{Name: "n0", Addr: "n0"})
	w.kill(w.at["m0"])
	w.start(Member{Name: "n1", Addr: "m0"}, "n0")
	w.converge(time.Minute)
}

func TestARestartedMemberWithoutALiveSeedIsFound(t *testing.T) {
	w := newWorld(t, 4)
	w.kill(w.at["m0"])
	w.kill(w.at["m3"])
	w.join("m3")
	w.converge(10 * time.Minute)
}

// The address is also that of a lost member, whose greeting the new process ignores.
func TestASeedThatReturnsLateIsFound(t *testing.T) {
	w := newWorld(t, 3)
	w.kill(w.at["m0"])
	w.run(2 * recallIntervals * time.Second)
	w.join("m0")
	w.converge(2 * reseedIntervals * time.Second)
}
