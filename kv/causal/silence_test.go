package causal_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// The spec has no changes of the peers.
func TestOnlyPeersAreSuspected(t *testing.T) {
	_, one, _, _ := newStage(t, causal.Config{SkipSilent: true})
	step := func(in machine.Input) (out machine.Output) {
		one.Step(in, &out)
		return out
	}
	timer := causal.Timer{Action: causal.ActionSuspect, Peer: 2}
	step(machine.Fire{Timer: timer})
	require.Equal(t, []machine.NodeID{2}, one.Silent())

	var want machine.Output
	want.StopTimer(timer)
	require.Subset(t, step(machine.Request{Op: causal.SetPeers{Nodes: []machine.NodeID{3}}}).Timers, want.Timers)
	require.Empty(t, one.Silent())
	require.Zero(t, step(machine.Fire{Timer: timer}))
	require.Zero(t, step(machine.Receive{From: 2, Message: causal.Digest{}}))

	want.Reset()
	want.SetTimer(timer)
	require.Subset(t, step(machine.Request{Op: causal.SetPeers{Nodes: []machine.NodeID{2, 3}}}).Timers, want.Timers)
}

// changes is an Observer that records the state of a node at each call.
type changes struct {
	shown *causal.Replica
	calls []string
}

func (c *changes) BeginChange() {
	if c.shown != nil {
		c.calls = append(c.calls, fmt.Sprintf("begin: %d values", len(c.shown.Values())))
	}
}

func (c *changes) EndChange(shown *causal.Replica, err error) {
	c.shown = shown
	c.calls = append(c.calls, fmt.Sprintf("end: %d values, halted %t", len(shown.Values()), err != nil))
}

func TestTheObserverBracketsEachChange(t *testing.T) {
	seen := &changes{}
	p, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1, 2}, Observer: seen})
	require.NoError(t, err)
	n := p.Recover(1, p.Empty(1), &machine.Output{})
	for _, m := range []machine.Machine{n.Clone(), n} { // the clone has no observer
		for _, in := range []machine.Input{
			machine.Request{Op: causal.Write{Key: "k", Value: "v"}}, machine.Flush{}, machine.Persisted{Seq: 1},
			machine.Receive{From: 2, Message: causal.Digest{Have: vector(2)}},
		} {
			m.Step(in, &machine.Output{})
		}
	}
	require.Equal(t, []string{
		"end: 0 values, halted false",
		"begin: 0 values", "end: 1 values, halted false",
		"begin: 1 values", "end: 1 values, halted true",
	}, seen.calls)
}
