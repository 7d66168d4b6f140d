package exhaustive_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/machine"
)

func TestFalseSymmetryIsAnError(t *testing.T) {
	for want, sets := range map[string][][]machine.NodeID{
		"not symmetric": {{0, 1}}, "expected disjoint sets": {{0, 1}, {1, 0}}, "of the nodes [0 1]": {{0, 7}},
	} {
		sys := scrambleSystem(&scramble{seed: 1, nodes: 2, values: 3, sends: 2}, explore.Unreliable, 0)
		sys.Reducible = &explore.Reducible{Symmetric: sets}
		_, err := exhaustive.Check(t.Context(), sys, exhaustive.Options{Reduce: exhaustive.NodeSymmetry})
		require.ErrorContains(t, err, want)
	}
}

// lopsided is a protocol whose nodes take the same step, but keep different
// values. No message shows the difference.
type lopsided struct{ *scramble }

type leaning struct{ scrambled }

func (p lopsided) Recover(id machine.NodeID, _ machine.Durable, out *machine.Output) machine.Machine {
	out.Send(1-id, token(0), 0)
	return &leaning{scrambled{p: p.scramble, id: id}}
}

func (m *leaning) Clone() machine.Machine { return &leaning{m.scrambled} }

func (m *leaning) Step(in machine.Input, out *machine.Output) {
	if _, is := in.(machine.Receive); is && m.value == 0 {
		out.Action, m.value = "Lean", 1+uint64(m.id)
	}
}

// The property treats both nodes alike. It fails in one of two symmetric worlds.
func TestSymmetryHidesNoViolation(t *testing.T) {
	for _, bad := range []uint64{1, 2} {
		sys := scrambleSystem(&scramble{nodes: 2}, explore.Unreliable, 0)
		sys.Protocol, sys.Ghost = lopsided{}, idle{}
		sys.Reducible = &explore.Reducible{Symmetric: [][]machine.NodeID{{0, 1}}}
		sys.Properties = []explore.Property{{Name: "sum", Kind: explore.Always, Holds: func(w *explore.World) error {
			if w.Nodes[0].Machine.(*leaning).value+w.Nodes[1].Machine.(*leaning).value == bad {
				return errors.New("bad sum")
			}
			return nil
		}}}
		result, err := exhaustive.Check(t.Context(), sys, exhaustive.Options{Reduce: exhaustive.NodeSymmetry})
		if err != nil {
			require.ErrorContains(t, err, `only one of two symmetric states violates "sum"`)
		} else {
			require.NotNil(t, result.Violation, "sum %d", bad)
		}
	}
}

// idle is a ghost without clients.
type idle struct{}

func (idle) Offers() []explore.Offer               { return nil }
func (g idle) Observe(*explore.Step) explore.Ghost { return g }
func (idle) AppendTo(b []byte) []byte              { return b }
