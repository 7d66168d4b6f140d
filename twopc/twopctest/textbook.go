package twopctest

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc/textbook"
)

// Textbook returns the system of two-phase commit as textbooks describe it,
// with the given number of resource managers. Its global states are the states
// of the TLA+ module TwoPhase, and its transitions are the steps of that
// module's Next.
func Textbook(resourceManagers int) (*explore.System, error) {
	protocol, err := textbook.New(resourceManagers)
	if err != nil {
		return nil, err
	}
	sys := &explore.System{
		Name:     "textbook-2pc",
		Bounds:   bounds.Text{bounds.Count(resourceManagers, "resource manager"), "no crashes"},
		Protocol: protocol,
		Nodes:    []machine.NodeID{textbook.TransactionManager},
		Properties: []explore.Property{
			{Name: "consistency", Kind: explore.Always, Holds: textbookConsistency},
			{Name: "commit is possible", Kind: explore.Reachable, Holds: textbookAll(textbook.Committed)},
			{Name: "abort is possible", Kind: explore.Reachable, Holds: textbookAll(textbook.Aborted)},
		},
	}
	whims := textbookWhims{
		{Node: textbook.TransactionManager, Request: machine.Request{ID: 1, Op: textbook.DoCommit}},
		{Node: textbook.TransactionManager, Request: machine.Request{ID: 2, Op: textbook.DoAbort}},
	}
	for id := machine.NodeID(1); int(id) <= resourceManagers; id++ {
		sys.Nodes = append(sys.Nodes, id)
		whims = append(whims,
			explore.Offer{Node: id, Request: machine.Request{ID: 1, Op: textbook.DoPrepare}},
			explore.Offer{Node: id, Request: machine.Request{ID: 2, Op: textbook.ChooseAbort}})
	}
	sys.Ghost = whims
	return sys, nil
}

// TextbookSymmetry returns the symmetry of a system that Textbook has returned:
// its resource managers can be exchanged.
func TextbookSymmetry(sys *explore.System) *exhaustive.Symmetry {
	return &exhaustive.Symmetry{
		Permutations: exhaustive.Permutations(sys.Nodes[1:]...),
		Machine: func(m machine.Machine, p exhaustive.Permutation) machine.Machine {
			if d, ok := m.(*textbook.Decider); ok {
				return d.Renamed(p.Of)
			}
			return m
		},
	}
}

// textbookWhims is a ghost that makes all requests possible at any time, and
// remembers nothing.
type textbookWhims []explore.Offer

func (w textbookWhims) Offers() []explore.Offer             { return w }
func (w textbookWhims) Observe(*explore.Step) explore.Ghost { return w }
func (textbookWhims) AppendTo(b []byte) []byte              { return b }

// textbookConsistency is TwoPhase's TCConsistent: no two resource managers
// decide differently.
func textbookConsistency(w *explore.World) error {
	committed, aborted := -1, -1
	for i, n := range w.Nodes {
		if r, ok := n.Machine.(*textbook.Resource); ok {
			switch r.State() {
			case textbook.Committed:
				committed = i
			case textbook.Aborted:
				aborted = i
			case textbook.Working, textbook.Ready:
			}
		}
	}
	if committed >= 0 && aborted >= 0 {
		return fmt.Errorf("resource manager %d has committed and %d aborted", w.Nodes[committed].ID, w.Nodes[aborted].ID)
	}
	return nil
}

// errNotAll says that not all resource managers are in the expected state.
var errNotAll = errors.New("not all resource managers have reached that state")

// textbookAll returns a property that holds if all resource managers are in the
// state s.
func textbookAll(s textbook.State) func(w *explore.World) error {
	return func(w *explore.World) error {
		for _, n := range w.Nodes {
			if r, ok := n.Machine.(*textbook.Resource); ok && r.State() != s {
				return errNotAll
			}
		}
		return nil
	}
}
