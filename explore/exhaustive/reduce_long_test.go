//go:build extended

package exhaustive_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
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
