package group_test

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

func TestErrorsSayWhatHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, group.Config{})
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		for range 20 { // whatever a select would choose
			err := s.nodes[1].Add(ctx, 1)
			require.EqualError(t, err, "counter: add 1: not applied: context canceled")
			require.ErrorIs(t, err, context.Canceled)
		}
		s.requireValues(t, 0)

		s.nodes[1].Close()
		require.EqualError(t, s.nodes[1].Add(t.Context(), 1), "counter: add 1: not applied: the counter is closed: host: group 0 was closed")
		_, err := s.nodes[1].Value(t.Context())
		require.EqualError(t, err, "counter: the counter is closed: host: group 0 was closed")
		require.NoError(t, s.hosts[1].Err())
		require.NoError(t, s.hosts[2].Close())
		require.EqualError(t, s.nodes[2].Add(t.Context(), 1), "counter: add 1: not applied: the counter is closed: host: closed")
	})
}

// lines are what a logger has written.
type lines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

// TestAllNodesAreBoundedOrNone: a node that differs says so, once for each peer.
func TestAllNodesAreBoundedOrNone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, group.Config{})
		require.NoError(t, s.hosts[3].Close())
		var log lines
		c := s.config(3)
		c.Logger = slog.New(slog.NewTextHandler(&log, nil))
		h, err := host.Open(c)
		require.NoError(t, err)
		s.hosts[3] = h
		s.nodes[3], err = group.Start(h, group.Config{Bounded: true})
		require.NoError(t, err)
		for _, n := range s.nodes {
			require.NoError(t, n.Add(t.Context(), 1))
		}
		time.Sleep(time.Minute) // virtual
		s.requireValues(t, 2, 2, 1)
		err = s.nodes[3].Add(t.Context(), 1)
		require.ErrorIs(t, err, counter.ErrOther, "the node is outvoted")
		require.ErrorIs(t, err, machine.ErrNotApplied)
		require.False(t, s.nodes[3].Health(t.Context()).Ready)
		require.True(t, s.nodes[1].Health(t.Context()).Ready)
		require.Contains(t, s.nodes[1].Health(t.Context()).Problems[0], "nodes [3] run another counter")
		const found = "it has Bounded: false, and this node has Bounded: true"
		require.Equal(t, 2, strings.Count(log.text.String(), found), "%s", &log.text)
		require.Regexp(t, "from=1 .*"+found, log.text.String())
		require.Regexp(t, "from=2 .*"+found, log.text.String())

		require.NoError(t, h.Close())
		h, err = host.Open(c)
		require.NoError(t, err)
		s.hosts[3] = h
		_, err = group.Start(h, group.Config{})
		require.ErrorIs(t, err, counter.ErrOther)
		require.ErrorContains(t, err, "Bounded cannot be changed")
		_, err = group.Start(h, group.Config{Bounded: true})
		require.NoError(t, err)
	})
}

// No node has an update, so no delta shows the difference.
func TestAnOutvotedNodeCanBeCorrected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, group.Config{Bounded: true})
		restart := func(c group.Config) {
			require.NoError(t, s.hosts[3].Close())
			h, err := host.Open(s.config(3))
			require.NoError(t, err)
			s.hosts[3] = h
			s.nodes[3], err = group.Start(h, c)
			require.NoError(t, err)
			time.Sleep(10 * time.Second) // virtual
		}
		restart(group.Config{})
		require.ErrorIs(t, s.nodes[3].Add(t.Context(), -50), counter.ErrOther)
		require.NoError(t, s.nodes[1].Add(t.Context(), 10))

		restart(group.Config{Bounded: true})
		require.Empty(t, s.nodes[1].Health(t.Context()).Problems)
		s.requireValues(t, 10, 10, 10)
	})
}

// TestALostNodeIsReplaced: a node that has lost its folder is refused under its
// number. It counts under another one, when the others have that in their lists.
func TestALostNodeIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, group.Config{})
		for _, n := range s.nodes {
			require.NoError(t, n.Add(t.Context(), 10))
		}
		time.Sleep(5 * time.Second) // virtual
		s.requireValues(t, 30, 30, 30)
		require.NoError(t, s.hosts[3].Close())
		s.disks[3] = disktest.New(33)
		wiped, err := host.Open(s.config(3))
		require.NoError(t, err)
		soon, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.ErrorIs(t, wiped.AwaitCluster(soon), host.ErrNoCluster)
		require.NoError(t, wiped.Close())
		require.NoError(t, s.nodes[1].Add(t.Context(), 1))

		s.disks[4] = disktest.New(4)
		for _, id := range []machine.NodeID{4, 1, 2} {
			if h := s.hosts[id]; h != nil {
				require.NoError(t, h.Close())
			}
			c := s.config(id)
			c.Listen, c.Peers = name(id)+":1", map[machine.NodeID]string{1: "node1:1", 2: "node2:1", 4: "node4:1"}
			if id != 4 {
				_, err := host.Open(c)
				require.ErrorIs(t, err, host.ErrIdentity, "members are fixed by default")
			}
			c.MembersChange = true
			h, err := host.Open(c)
			require.NoError(t, err)
			s.hosts[id] = h
			s.nodes[id], err = group.Start(h, group.Config{})
			require.NoError(t, err)
		}
		require.NoError(t, s.nodes[4].Add(t.Context(), 1))
		time.Sleep(time.Minute) // virtual
		for _, id := range []machine.NodeID{1, 2, 4} {
			got, err := s.nodes[id].Value(t.Context())
			require.NoError(t, err)
			require.Equal(t, int64(32), got, "node %d", id)
		}
	})
}
