package cluster

import (
	"io"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestAChangeOutlivesItsCallerAndItsLeader(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		w.fill(1, 1)
		require.NoError(t, w.at(1).first.Transfer(within(t, time.Minute), 3))
		require.ErrorIs(t, w.at(1).Change(within(t, 3*time.Second), members(1, 2, 4)...), replicated.ErrUnknown)
		require.Contains(t, w.problems(2), "the members are changing to [1 2 4]; node 4 is unreachable")
		require.NoError(t, w.at(1).first.Compact())
		w.crash(1)
		w.crash(3)
		w.start(1)
		w.start(4)
		until(t, "node 4 replaces node 3", func() bool { return slices.Equal(w.at(4).memberIDs(), []machine.NodeID{1, 2, 4}) })
		w.filled(4, 1)
	})
}

func TestOneOfTwoContradictoryChangesWins(t *testing.T) {
	simulate(t, 1, slowPaced, func(t *testing.T, w *world) {
		w.growToFive()
		ctx, done := within(t, time.Minute), make(chan error)
		go func() { done <- w.at(1).Change(ctx, members(1, 2, 3, 4)...) }()
		second := w.at(2).Change(ctx, members(1, 2, 3, 5)...)
		first := <-done
		require.NotEqual(t, first == nil, second == nil, "%v, %v", first, second)
		require.NoError(t, w.at(3).Change(ctx, members(1, 2, 3)...))
	})
}

// After the restart, no node knows which version node 3 has run.
func TestAChangeWorksWhileAMemberMayRunAnOlderRelease(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		w.fill(1, 1)
		for _, id := range []machine.NodeID{3, 2, 1} {
			w.crash(id)
		}
		for _, id := range []machine.NodeID{1, 2, 4} {
			w.start(id)
		}
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 2, 4)...))
		require.Empty(t, w.at(1).shards.Register(private.Key{}).Value())
		w.filled(4, 1)
	})
}

func TestALeavingNodeRefusesTheWritesOfItsOwnProcess(t *testing.T) {
	simulate(t, 1, func(c *Config) { small(c); c.Eventual.Replicas = 2 }, func(t *testing.T, w *world) {
		ctx := within(t, time.Minute)
		require.NoError(t, w.at(3).eventual.Change(ctx, ringOf(members(1, 2))))
		require.ErrorIs(t, w.at(3).Weak(kv.Causal).Write(ctx, kv.Write{Key: "k"}), replicated.ErrNotApplied)
		require.Error(t, w.at(3).Ready(ctx))
	})
}

func TestShutdownHandsOverWeakWrites(t *testing.T) {
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		simulate(t, 1, func(c *Config) { small(c); c.Eventual.WriteQuorum = 1 }, func(t *testing.T, w *world) {
			ctx := within(t, time.Minute)
			require.NoError(t, w.at(1).first.Transfer(ctx, 1))
			w.net.Slow(name(3), name(1), 100_000)
			w.net.Slow(name(3), name(2), 100_000)
			require.NoError(t, w.at(3).Weak(level).Write(ctx, kv.Write{Key: "k", Value: strings.Repeat("v", 200_000)}))
			require.NoError(t, w.at(3).Shutdown(ctx))
			w.crash(3)
			until(t, "the write arrives: "+level.String(), func() bool { return len(siblings(t.Context(), t, w.at(1), level, "k")) == 1 })
		})
	}
}

func TestReadyReportsOtherSplitsAndIsolation(t *testing.T) {
	simulate(t, 1, small, func(t *testing.T, w *world) {
		until(t, "node 1 is healthy", func() bool { return w.at(1).Ready(t.Context()) == nil && w.problems(1) == "" })
		w.crash(3)
		w.change = func(c *Config) { small(c); c.Splits = []string{"m"} }
		w.start(3)
		until(t, "node 3 reports its splits", func() bool { return strings.Contains(w.problems(3), "other splits") })
		require.Error(t, w.at(3).Ready(t.Context()))
		w.net.Isolate(name(1))
		until(t, "node 1 is not ready", func() bool { return w.at(1).Ready(t.Context()) != nil })
	})
}

func TestConcurrentEditsAllTakeEffect(t *testing.T) {
	simulate(t, 1, slowPaced, func(t *testing.T, w *world) {
		const successor = 1<<31 - 1
		w.growToFive()
		w.fill(1, 1)
		w.crash(5)
		w.start(successor)
		w.net.Name(name(5), name(successor))
		ctx, done := within(t, 2*time.Minute), make(chan error)
		for range 2 { // the second time changes nothing
			go func() {
				done <- w.at(1).Edit(ctx, []Member{{ID: successor, Address: address(5)}}, []machine.NodeID{5})
			}()
			require.NoError(t, w.at(2).Edit(ctx, nil, []machine.NodeID{4}))
			require.NoError(t, <-done)
			require.Equal(t, []machine.NodeID{1, 2, 3, successor}, w.at(1).memberIDs())
		}
		w.filled(successor, 1)
		require.ErrorIs(t, w.at(1).Edit(ctx, members(4), nil), replicated.ErrMembers)
	})
}

func TestEventualKeysRegainTheirCopiesAfterEachDeath(t *testing.T) {
	simulate(t, 1, func(c *Config) { slowPaced(c); c.ReplaceDead = 5 * time.Second }, func(t *testing.T, w *world) {
		w.growToFive()
		w.fill(1, 1)
		w.crash(5)
		w.awaitRing(1, 2, 3, 4)
		w.crash(4)
		w.awaitRing(1, 2, 3)
		w.filled(1, 1)
		require.Contains(t, w.problems(1), "node 5 is presumed dead")
		w.start(4)
		w.awaitRing(1, 2, 3, 4)
	})
}

func TestOnlyAnOperatorGivesUpAQuorumOfOwners(t *testing.T) {
	var log strings.Builder
	logger := slog.New(slog.NewTextHandler(&log, nil))
	simulate(t, 1, func(c *Config) { slowPaced(c); c.ReplaceDead, c.Logger = 5*time.Second, logger }, func(t *testing.T, w *world) {
		ctx := within(t, 3*time.Minute)
		w.growToFive()
		w.fill(1, 1)
		time.Sleep(time.Second) // virtual, for the third copies
		w.crash(4)
		w.crash(5)
		time.Sleep(20 * time.Second) // virtual
		require.Empty(t, w.at(1).plan().Dead)
		require.NoError(t, w.at(1).Change(ctx, members(1, 2, 3)...))
		w.filled(1, 1)
		_, err := w.at(1).Backup(ctx, io.Discard)
		require.NoError(t, err)
	})
	require.Contains(t, log.String(), "may be lost")
}

func TestAnOwnerWithoutItsDataDoesNotCountForAQuorum(t *testing.T) {
	var log strings.Builder
	logger := slog.New(slog.NewTextHandler(&log, nil))
	configure := func(c *Config) {
		slowPaced(c)
		c.ReplaceDead, c.Logger = 5*time.Second, logger
		c.Eventual.Interval = 2 * time.Second // so copying begins at least 1 s after a ring change
	}
	simulate(t, 1, configure, func(t *testing.T, w *world) {
		w.growToFive()
		w.fill(1, 1)
		require.NoError(t, w.at(1).first.Transfer(within(t, time.Minute), 1))
		time.Sleep(time.Second) // virtual, for the third copies
		w.crash(5)
		until(t, "the ring changes", func() bool {
			status, err := w.at(1).eventual.Status(t.Context())
			return err == nil && !inRing(status.Nodes, 5)
		})
		w.crash(4)
		time.Sleep(20 * time.Second) // virtual
		require.Equal(t, []machine.NodeID{5}, idsOf(w.at(1).plan().Dead))
		require.NoError(t, w.at(1).Change(within(t, 3*time.Minute), members(1, 2, 3)...))
		w.filled(1, 1)
	})
	require.Contains(t, log.String(), "may be lost")
}

func TestANodeThatReturnsReplacesADeadOwner(t *testing.T) {
	simulate(t, 1, func(c *Config) { slowPaced(c); c.ReplaceDead = 5 * time.Second }, func(t *testing.T, w *world) {
		w.start(4)
		require.NoError(t, w.at(1).Change(within(t, time.Minute), members(1, 2, 3, 4)...))
		w.fill(1, 1)
		w.crash(4)
		w.awaitRing(1, 2, 3)
		w.crash(3)
		w.start(4)
		w.awaitRing(1, 2, 4)
		w.filled(4, 1)
	})
}
