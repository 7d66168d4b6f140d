//go:build extended

package assumed

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/machine"
)

// flaw is a history of events in which exactly one check is false.
type flaw struct {
	check Check
	// effect says whether the run fails, or only counts as outside the proof.
	effect consequence
	name   string
	play   func(*trial)
}

type consequence string

const (
	violates consequence = "violates"
	leaves   consequence = "leaves"
)

// trial is a Run that gets made-up events.
type trial struct {
	*testing.T
	run     *Run
	reports []report
}

type report struct {
	fact
	effect consequence
}

func newTrial(t *testing.T) *trial {
	tr := &trial{T: t, run: New()}
	tr.run.Violated = func(proof string, check Check, _ string) {
		tr.reports = append(tr.reports, report{fact{proof, check}, violates})
	}
	tr.run.Left = func(proof string, check Check) {
		tr.reports = append(tr.reports, report{fact{proof, check}, leaves})
	}
	return tr
}

// placeOf returns the place of a node on its first disk.
func placeOf(id machine.NodeID) Place {
	return Place{Identity: host.Identity{Node: id}, Group: 1, Disk: "first", Killed: func() bool { return false }}
}

func TestEachCheckCanFail(t *testing.T) {
	flaws := map[string][]flaw{
		Raft:        slices.Concat(hostFlaws(raftMachine), logFlaws(raftMachine), raftFlaws),
		MultiPaxos:  slices.Concat(hostFlaws(multiPaxosMachine), logFlaws(multiPaxosMachine), multiPaxosFlaws),
		Register:    slices.Concat(hostFlaws(registerMachine), registerFlaws),
		Counters:    counterFlaws,
		Sessions:    sessionFlaws,
		Lock:        lockFlaws,
		TwoPC:       twopcFlaws,
		Coordinator: coordinatorFlaws,
	}
	for proof := range Table {
		var falsified []Check
		for _, f := range flaws[proof] {
			falsified = append(falsified, f.check)
			t.Run(proof+"/"+f.name, func(t *testing.T) {
				tr := newTrial(t)
				f.play(tr)
				require.Equal(t, []report{{fact{proof, f.check}, f.effect}}, slices.Compact(tr.reports))
				require.Equal(t, map[Check]int{f.check: 1}, tr.run.Tally()[proof].Broken)
			})
		}
		slices.Sort(falsified)
		assert.Equal(t, ChecksOf(proof), slices.Compact(falsified), "each check of %s needs a flaw", proof)
	}
}

func TestATallyCountsRuns(t *testing.T) {
	sum := Tally{}
	for _, isRepaired := range []bool{false, true, false} {
		tr := newTrial(t)
		p := placeOf(1)
		p.Identity.Repaired = isRepaired
		tr.startAt(p, raftOf(tr, 1, 2, 3))
		sum.Add(tr.run.Tally())
	}
	want := "  proof of raft: 2 of 3 runs kept those of its assumptions that are checked\n" +
		"    1 broke the assumption that no node is repaired\n"
	require.Equal(t, want, sum.String())
}
