package group_test

import (
	"context"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

func TestEveryNodeTakesEveryKey(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 5, group.Config{})
		var kept []string
		for i := range 40 {
			at := machine.NodeID(1 + i%5)
			s.put(at, key(i), "old")
			s.put(1+at%5, key(i), "new")
			found := s.read(1+(at+1)%5, key(i))
			require.Equal(t, []string{"new"}, found.Values)
			if i%2 == 0 {
				kept = append(kept, key(i))
				continue
			}
			require.NoError(t, s.nodes[at].Write(t.Context(), kv.Write{Key: key(i), Delete: true, Context: found.Context}))
			require.Empty(t, s.read(1+at%5, key(i)).Values)
		}
		keys, err := s.nodes[2].Keys(t.Context(), "key")
		require.NoError(t, err)
		require.Equal(t, kept, keys)
		keys, err = s.nodes[2].Keys(t.Context(), "key01")
		require.NoError(t, err)
		require.Equal(t, kept[5:10], keys)
		time.Sleep(2 * time.Second)
		require.Equal(t, 3*len(kept), s.entries(), "no tombstone is left")
	})
}

func TestACartTakesWritesWhileItsNodeIsCutOff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 5, group.Config{Sloppy: true, ReadQuorum: 1, WriteQuorum: 1})
		s.network.Isolate(name(5))
		time.Sleep(suspicion)
		for i := range 20 {
			s.put(1, key(i), "milk")
			time.Sleep(time.Millisecond)
			s.put(5, key(i), "tea")
			s.put(5, key(i), "eggs")
			require.Equal(t, []string{"eggs"}, s.read(5, key(i)).Values)
		}
		require.Positive(t, s.status(5).Holding)
		s.crash(5)
		s.start(5)
		s.network.Rejoin(name(5))
		time.Sleep(healing)
		for id := range s.nodes {
			for i := range 20 {
				require.Equal(t, []string{"milk", "eggs"}, s.read(id, key(i)).Values)
			}
		}
		require.Equal(t, 3*20, s.entries(), "no hint is left")
	})
}

// Node 3 would acknowledge writes that the reads of the others can miss.
func TestANodeWithOtherQuorumsThanTheMajorityServesNothing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		s.config.WriteQuorum = 1
		change := func(id machine.NodeID) {
			s.crash(id)
			s.start(id)
			time.Sleep(healing)
		}
		change(3)
		_, failedRead := s.nodes[3].Read(t.Context(), "k")
		for _, err := range []error{failedRead, s.nodes[3].Write(t.Context(), kv.Write{Key: "k"})} {
			require.ErrorIs(t, err, rsm.ErrNotApplied)
			require.ErrorContains(t, err, "WriteQuorum is 1 at node 3, but 2 at node 1")
		}
		s.put(1, "k", "before")
		change(2) // quorums can change one node at a time
		s.put(3, "k", "during")
		change(1)
		s.put(1, "k", "after")
	})
}

func TestNoWriteIsForwardedToANodeWithOtherQuorums(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 5, group.Config{})
		s.config.WriteQuorum = 1
		s.crash(3)
		s.start(3)
		time.Sleep(healing)
		for i := range 50 {
			s.put(1, key(i), "value")
		}
	})
}

func TestHintsAreKeptUntilTheirOwnerIsBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 4, group.Config{})
		s.crash(4)
		time.Sleep(suspicion)
		require.Equal(t, []machine.NodeID{4}, s.status(1).Suspects)
		for i := range 20 {
			s.put(1, key(i), "value")
		}
		time.Sleep(3 * time.Second)
		require.Equal(t, 3*20, s.entries(), "each key has three copies without node 4")
		s.start(4)
		time.Sleep(healing)
		require.Positive(t, s.status(4).Entries)
		require.Equal(t, 3*20, s.entries())
	})
}

func TestErrorsSayWhetherAWriteMayCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx := t.Context()
		s := newCluster(t, 3, group.Config{})
		s.put(1, "other", "value")
		s.network.Isolate(name(1))
		err := s.nodes[1].Write(ctx, kv.Write{Key: "k", Value: "before suspicion"})
		require.ErrorIs(t, err, rsm.ErrUnknown)
		require.ErrorIs(t, err, group.ErrUnavailable)
		_, failedRead := s.nodes[1].Read(ctx, "k")
		_, failedList := s.nodes[1].Keys(ctx, "")
		for _, err := range []error{
			s.nodes[1].Write(ctx, kv.Write{Key: "k", Value: "after suspicion"}), s.nodes[1].Write(ctx, kv.Write{Key: "k", Value: "blind", Blind: true}), failedRead, failedList,
		} {
			require.ErrorIs(t, err, rsm.ErrNotApplied)
			require.NotErrorIs(t, err, rsm.ErrUnknown)
			require.ErrorIs(t, err, group.ErrUnavailable)
		}
		s.network.Rejoin(name(1))
		time.Sleep(healing)
		require.Equal(t, []string{"before suspicion"}, s.read(2, "k").Values)

		ended, cancel := context.WithCancel(ctx)
		cancel()
		err = s.nodes[1].Write(ended, kv.Write{Key: "k"})
		require.ErrorIs(t, err, rsm.ErrNotApplied)
		require.ErrorIs(t, err, context.Canceled)
		s.nodes[1].Close()
		_, failedRead = s.nodes[1].Read(ctx, "k")
		_, failedList = s.nodes[1].Keys(ctx, "")
		for _, err := range []error{s.nodes[1].Write(ctx, kv.Write{Key: "k"}), failedRead, failedList} {
			require.ErrorIs(t, err, rsm.ErrNotApplied)
			require.ErrorIs(t, err, host.ErrClosed)
		}
	})
}

func TestBadWritesAreRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 2, group.Config{Replicas: 1, Partitions: 1})
		s.put(1, "other", "value")
		for range eventual.MaxSiblings {
			require.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: "crowded"}))
		}
		for id, node := range s.nodes { // one of them forwards
			for _, c := range []struct {
				write kv.Write
				want  error
			}{
				{kv.Write{Key: "k", Context: s.read(id, "other").Context}, eventual.ErrContext},
				{kv.Write{Key: "k", Context: "?"}, eventual.ErrContext},
				{kv.Write{Key: strings.Repeat("k", eventual.MaxKey+1)}, eventual.ErrTooLarge},
				{kv.Write{Key: "k", Value: strings.Repeat("v", eventual.MaxValue+1)}, eventual.ErrTooLarge},
				{kv.Write{Key: "crowded"}, eventual.ErrSiblings},
			} {
				err := node.Write(t.Context(), c.write)
				require.ErrorIs(t, err, c.want)
				require.ErrorIs(t, err, rsm.ErrNotApplied)
			}
		}
		s.put(2, "crowded", "one")
		require.Equal(t, []string{"one"}, s.read(1, "crowded").Values)
	})
}

func TestKeysComeInPagesAndLeaveOutWhatWasDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{Partitions: 2, Interval: time.Hour})
		var wg sync.WaitGroup
		for i := range 2500 {
			wg.Go(func() { assert.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: key(i)})) })
		}
		wg.Wait()
		time.Sleep(time.Second)
		s.crash(3)
		time.Sleep(time.Minute) // what waits for node 3 is dropped
		require.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: key(7), Delete: true, Blind: true}))
		s.crash(1)
		s.start(3)
		time.Sleep(healing)
		require.Equal(t, 2500, s.status(3).Entries)
		keys, err := s.nodes[3].Keys(t.Context(), "")
		require.NoError(t, err)
		require.Len(t, keys, 2499)
		require.NotContains(t, keys, key(7))
	})
}

func TestTheLogStaysBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		s.put(1, "first", "value")
		value := strings.Repeat("v", 4<<10)
		for i := range 1000 {
			s.put(1, key(i%4), value)
		}
		time.Sleep(time.Second)
		require.Less(t, s.disks[1].Used(), int64(1<<20), "of 4 MiB that were written")
		s.crash(1)
		s.start(1)
		require.Equal(t, []string{"value"}, s.read(1, "first").Values)
		require.NoError(t, s.nodes[1].Write(t.Context(), kv.Write{Key: key(0), Value: "beside"}))
		require.Equal(t, []string{value, "beside"}, s.read(1, key(0)).Values)
	})
}

func TestChangeRefusesWhatCannotWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 3, group.Config{})
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		require.ErrorIs(t, s.nodes[1].Change(ctx, nodes(1, 2)), rsm.ErrNotApplied)
		require.NoError(t, s.nodes[1].Change(ctx, nodes(3, 2, 1)))
		err := s.nodes[1].Change(ctx, nodes(1, 2, 9))
		require.ErrorIs(t, err, rsm.ErrNotApplied)
		require.ErrorContains(t, err, "node 9 is unreachable")
		require.Zero(t, s.status(1).Version)
	})
}

func TestStartRefusesBadSettings(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, 1, group.Config{})
		s.put(1, "k", "v")
		s.crash(1)
		h := s.open(1)
		for want, c := range map[string]group.Config{
			"ReadQuorum is 4":        {ReadQuorum: 4},
			"Timeout is -1ns":        {Timeout: -1},
			"Suspicion":              {Suspicion: estimate.Fixed{}},
			"they cannot be changed": {Partitions: 17},
		} {
			_, err := group.Start(h, c)
			require.ErrorContains(t, err, want)
		}
		store, err := group.Start(h, group.Config{Partitions: 16, Replicas: 1, Nodes: nodes(1, 2)})
		require.NoError(t, err)
		status, err := store.Status(t.Context())
		require.NoError(t, err)
		require.Equal(t, nodes(1), status.Nodes, "a restart does not change the ring")
		_, err = group.Start(h, s.config)
		require.ErrorIs(t, err, host.ErrRunning)
	})
}
