//go:build extended

package replicatedtest_test

import (
	"fmt"
	"io"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/unblock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// release is a counter that can double its value from version 2 on. Version 3
// changes the format of the digest.
type release struct {
	counter
	version uint64
	digests *atomic.Int64
}

func (r *release) ApplicationVersion() uint64 { return r.version }

func (r *release) Apply(index uint64, command string) string {
	if command == "double" && r.version >= 2 {
		r.value *= 2
	}
	return r.counter.Apply(index, command)
}

func (r *release) Digest() io.WriterTo {
	r.digests.Add(1)
	if r.version >= 3 {
		return strings.NewReader(fmt.Sprintf("%08d", r.value))
	}
	return r.Snapshot()
}

// fleet is a cluster whose next node starts with a copy of next.
type fleet struct {
	*replicatedtest.Cluster
	t      *testing.T
	next   release
	config replicated.Config // of the last start
	change func(*replicated.Config)
}

func onEachFleet(t *testing.T, f func(*testing.T, *fleet)) {
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) { runFleet(t, l.log, f) })
	}
}

func runFleet(t *testing.T, log replicated.Log, f func(*testing.T, *fleet)) {
	c := &fleet{next: release{version: 1, digests: new(atomic.Int64)}, change: func(*replicated.Config) {}}
	replicatedtest.Run(t, replicatedtest.Config{
		App: func() rsm.StateMachine { app := c.next; return &app },
		Change: func(config *replicated.Config) {
			config.Log = log
			c.change(config)
			c.config = *config
		},
	}, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c.Cluster = cluster
		c.t = t
		for i := range 5 {
			countTo(t, c.Node(1), i+1)
		}
		f(t, c)
	})
}

// restart restarts a node with a version, and with a value that it has kept. The node accepts
// the other results of that value, so only its peers can contradict it.
func (c *fleet) restart(id machine.NodeID, version uint64, kept int) {
	c.Stop(id)
	if kept != 0 {
		config := unblock.Config{Folder: c.Disk(id).Folder(), Confirm: func(string) error { return nil }}
		require.NoError(c.t, unblock.Run(c.t.Context(), config, "replay"))
	}
	c.next.version, c.next.value = version, kept
	c.Start(id)
	c.next.value = 0
}

// settled returns a node's status after a few rounds of comparisons.
func (c *fleet) settled(t *testing.T, id machine.NodeID) (_ replicated.Status, problems string) {
	time.Sleep(5 * time.Second) // virtual
	s, err := c.Node(id).Status()
	require.NoError(t, err)
	return s, strings.Join(s.Problems(), "\n")
}

// diverged waits for a node to stop.
func (c *fleet) diverged(t *testing.T, id machine.NodeID) *replicated.DivergedError {
	var e *replicated.DivergedError
	require.ErrorAs(t, c.Node(id).Wait(limited(t, 10*time.Second)), &e)
	require.Equal(t, id, e.Node)
	c.Crash(id)
	return e
}
