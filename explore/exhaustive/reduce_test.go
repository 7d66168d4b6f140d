package exhaustive_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

// ascent is a random protocol whose value only grows, until a crash resets it.
// So messages die, come back to life, or take effect only in later states.
type ascent struct{ *scramble }

type ascending struct{ scrambled }

func (p ascent) Recover(id machine.NodeID, _ machine.Durable, _ *machine.Output) machine.Machine {
	return &ascending{scrambled{p: p.scramble, id: id}}
}

func (m *ascending) Clone() machine.Machine { return &ascending{m.scrambled} }

func (m *ascending) Step(in machine.Input, out *machine.Output) {
	drawn := m.p.draw(m.id, m.value, []byte(in.String()))
	if _, is := in.(machine.Persisted); is {
		m.scrambled.Step(in, out)
		return
	} else if drawn%5 < 2 || m.value >= uint64(m.p.values) {
		return
	}
	out.Action = "Ascend"
	m.value += drawn >> 8 % 3
	if drawn>>16%8 == 0 && m.journal.Outstanding() == 0 {
		out.Persist(m.journal.Next(), token(0))
	}
	if drawn>>24%4 > 0 {
		out.Send(1-m.id, token(drawn>>32%3), m.journal.Last())
	}
	if drawn>>40%4 == 0 {
		out.Reply(1, token(drawn>>48%2), 0)
	}
}

func TestReductionsCoverRandomProtocols(t *testing.T) {
	seeds, compared := sample.Of(uint64(240)), uint64(0)
	for seed := range seeds {
		p := &scramble{seed: seed, nodes: 2, values: 4}
		sys := scrambleSystem(p, explore.Unreliable, int(seed%2))
		sys.Protocol, sys.Reducible = ascent{p}, &explore.Reducible{}
		if evidencetest.Reduces(t, sys, sample.Of(2_000)) {
			compared++
		}
	}
	require.Greater(t, compared, seeds/2)
}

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
