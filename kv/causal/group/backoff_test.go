package group

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// fetcher is node 1, which fetches images of node 2. Its first timeout for a
// part is 1 s.
type fetcher struct {
	node    *node
	machine machine.Machine
}

var giveUpTimer = causal.Timer{Action: causal.ActionGiveUp}

func newFetcher(t *testing.T) *fetcher {
	p, err := causal.NewProtocol(causal.Config{Nodes: []machine.NodeID{1, 2}})
	require.NoError(t, err)
	return &fetcher{
		node:    &node{store: &Store{patience: time.Second}},
		machine: p.Recover(1, p.Empty(1), &machine.Output{}),
	}
}

func (f *fetcher) timeout() time.Duration {
	return time.Duration(f.node.stretch(giveUpTimer)) * time.Second
}

// step processes an input, and makes its records durable.
func (f *fetcher) step(in machine.Input) {
	var out machine.Output
	f.machine.Step(in, &out)
	f.node.Stepped(f.machine)
	if len(out.Records) > 0 {
		f.step(machine.Persisted{Seq: out.Seq})
	}
}

// receive delivers a part of the image that node 2 has after some writes.
func (f *fetcher) receive(writes, offset uint64, last bool) {
	var of clock.Vector
	of.Learn(clock.Dot{Node: 2, Count: writes})
	value := &causal.Update{Dot: clock.Dot{Node: 2, Count: offset + 1}, Key: fmt.Sprint(offset)}
	part := causal.Part{Of: of, Offset: offset, Values: []*causal.Update{value}, Last: last}
	f.step(machine.Receive{From: 2, Message: part})
}

// fetch transfers an image whose parts after the first take these virtual
// times. It returns how many transfers the node has abandoned.
func (f *fetcher) fetch(writes uint64, waits ...time.Duration) (abandoned int) {
	f.receive(writes, 0, false)
	for i, wait := range waits {
		if wait >= f.timeout() {
			time.Sleep(f.timeout())
			f.step(machine.Fire{Timer: giveUpTimer})
			return 1 + f.fetch(writes, waits...)
		}
		time.Sleep(wait)
		f.receive(writes, uint64(i+1), i == len(waits)-1)
	}
	return 0
}

func TestTheNextImageKeepsTheTimeoutThatASlowLinkNeeds(t *testing.T) {
	const slow, fast = 15 * time.Second, time.Millisecond
	for name, waits := range map[string][]time.Duration{
		"a middle part is large": {slow, fast},
		"the last part is large": {fast, slow},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFetcher(t)
				require.Equal(t, 4, f.fetch(10, waits...))
				require.Zero(t, f.fetch(20, waits...))
				require.Equal(t, 32*time.Second, f.timeout(), "twice the slowest part, rounded up")

				require.Zero(t, f.fetch(30, fast, fast))
				require.Equal(t, time.Second, f.timeout(), "a fast transfer ends the backoff")
			})
		})
	}
}

// A source that has died says nothing about the speed of the links.
func TestCatchingUpEndsTheBackoffForADeadSource(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFetcher(t)
		for range maxDoublings + 2 {
			f.receive(10, 0, false)
			time.Sleep(f.timeout())
			f.step(machine.Fire{Timer: giveUpTimer})
		}
		require.Equal(t, 64*time.Second, f.timeout())

		f.receive(20, 0, true)
		require.Equal(t, time.Second, f.timeout())
	})
}
