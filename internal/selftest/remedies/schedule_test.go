//go:build extended

package remedies

import (
	"context"
	"net"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/internal/sched"
)

// This file makes a story repeatable. Package synctest fixes only the time: the order of
// goroutines, election timeouts and random IDs still differ between its runs. So a story
// runs in Tenet's simulator, in which a seed decides those too. It must wait and read the
// time through world.rt, as package sched describes.

// simulate plays a story under a seed, and returns a hash of its steps.
func (r remedy) simulate(t *testing.T, s service, seed uint64, story func(*world)) (trace uint64) {
	sim := sched.New(seed)
	var w *world
	err := sim.Run(func(rt *sched.Scheduler) {
		w = newWorld(t, s, r)
		w.rt = rt
		w.net.Simulate(rt)
		r.play(w, story)
	})
	if err != nil && !t.Failed() { // a failed requirement ends the simulation with an error too
		t.Error(err)
	}
	if t.Failed() {
		w.logTranscript()
		t.Logf("to repeat this run, set %s=%d", sample.SeedVariable, seed)
	}
	return sim.Trace()
}

// runUnseeded plays a story in virtual time, but on Go's scheduler.
func (r remedy) runUnseeded(t *testing.T, s service, story func(*world)) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, s, r)
		defer w.end()
		r.play(w, story)
	})
}

func TestASeedRepeatsAStory(t *testing.T) {
	story := func(w *world) {
		losePower(w)
		w.checkArrival()
	}
	for _, s := range []service{onMultiPaxos, onNames, onStore, onDetector} {
		t.Run(s.name, func(t *testing.T) {
			t.Parallel()
			first := remedy{}.simulate(t, s, 1, story)
			require.Equal(t, first, remedy{}.simulate(t, s, 1, story))
			require.NotEqual(t, first, remedy{}.simulate(t, s, 2, story))
		})
	}
}

// network returns the network of a host. Like the types below, it hands the scheduler to
// the code that uses it.
func (w *world) network(host string) transport.Network {
	return resolver{scheduledNetwork{w.net.Host(host), w.rt}, &w.dns, &w.isCreating}
}

type scheduledNetwork struct {
	transport.Network
	rt *sched.Scheduler
}

func (n scheduledNetwork) Scheduler() *sched.Scheduler { return n.rt }

func (n scheduledNetwork) Dial(ctx context.Context, address string) (net.Conn, error) {
	conn, err := n.Network.Dial(ctx, address)
	if err != nil {
		return nil, err
	}
	return scheduledConn{conn, n.rt}, nil
}

func (n scheduledNetwork) Listen(address string) (net.Listener, error) {
	listener, err := n.Network.Listen(address)
	if err != nil {
		return nil, err
	}
	return scheduledListener{listener, n.rt}, nil
}

type scheduledListener struct {
	net.Listener
	rt *sched.Scheduler
}

func (l scheduledListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return scheduledConn{conn, l.rt}, nil
}

type scheduledConn struct {
	net.Conn
	rt *sched.Scheduler
}

func (c scheduledConn) Scheduler() *sched.Scheduler { return c.rt }

type scheduledFolder struct {
	disk.Folder
	rt *sched.Scheduler
}

func (f scheduledFolder) Scheduler() *sched.Scheduler { return f.rt }

func (f scheduledFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	return scheduledFolder{sub, f.rt}, nil
}
