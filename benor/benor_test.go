package benor

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

func TestNewListsAllProblems(t *testing.T) {
	_, err := New(Config{Nodes: []machine.NodeID{1, 1}, ResendInterval: -time.Second})
	require.ErrorContains(t, err, "twice")
	require.ErrorContains(t, err, "ResendInterval is -1s")
}

func newNode(t testing.TB) (machine.Machine, machine.Durable) {
	p, err := New(Config{Nodes: []machine.NodeID{1, 2, 3}})
	require.NoError(t, err)
	return p.Recover(1, p.Empty(1), &machine.Output{}), p.Empty(1)
}

func TestInvalidInputsAreRefused(t *testing.T) {
	for name, in := range map[string]machine.Input{
		"a proposal to abstain":   machine.Request{Op: Propose{Abstain}},
		"an unrequested coin":     machine.Request{Op: Flip{Yes}},
		"a vote of a stranger":    machine.Receive{From: 4, Message: Vote{1, Decided, Yes}},
		"a decision to abstain":   machine.Receive{From: 2, Message: Vote{1, Decided, Abstain}},
		"a report that abstains":  machine.Receive{From: 2, Message: Vote{1, Report, Abstain}},
		"round 0":                 machine.Receive{From: 2, Message: Vote{0, Report, Yes}},
		"an unknown phase":        machine.Receive{From: 2, Message: Vote{1, Decided + 1, Yes}},
		"a round that overflows":  machine.Receive{From: 2, Message: Vote{math.MaxUint64, Confirm, Yes}},
		"the last possible round": machine.Receive{From: 2, Message: Vote{maxRound, Confirm, Yes}},
	} {
		n, _ := newNode(t)
		var out machine.Output
		n.Step(in, &out)
		require.True(t, out.Empty(), name)
	}
}

// A node with a stalled disk follows the others without queuing anything.
func TestOneWriteIsInFlight(t *testing.T) {
	n, _ := newNode(t)
	var written []machine.Record
	step := func(in machine.Input) {
		var out machine.Output
		n.Step(in, &out)
		written = append(written, out.Records...)
	}
	for round := range uint64(100) {
		step(machine.Receive{From: 2, Message: Vote{round + 1, Report, Yes}})
	}
	step(machine.Persisted{Seq: 1})
	require.Equal(t, []machine.Record{Vote{1, Report, Yes}, Vote{100, Report, Yes}}, written)
}

// FuzzDecode requires one encoding for each vote, and that a node can store
// whatever a majority that sends the vote makes it write.
func FuzzDecode(f *testing.F) {
	for _, v := range []Vote{{}, {1, Report, No}, {300, Confirm, Abstain}, {maxRound - 1, Confirm, Yes}, {2, Decided, Yes}, {1, 9, 9}} {
		f.Add(v.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := Codec{}.DecodeMessage(b)
		if err != nil {
			require.ErrorIs(t, err, wire.ErrMalformed)
			return
		}
		require.Equal(t, b, m.AppendTo(nil))
		n, storage := newNode(t)
		for _, in := range []machine.Input{machine.Receive{From: 2, Message: m}, machine.Receive{From: 3, Message: m}, machine.Request{Op: Flip{No}}} {
			var out machine.Output
			if n.Step(in, &out); len(out.Records) > 0 {
				require.NoError(t, storage.Add(out.Records[0]))
				n.Step(machine.Persisted{Seq: out.Seq}, &machine.Output{})
			}
		}
	})
}
