package group_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
	"github.com/tenet-go/tenet/quorum"
)

// fleet is hosts that come and go, with a register that begins at nodes 1, 2 and 3.
type fleet struct {
	*cluster
	at map[machine.NodeID]*group.Register[int]
}

// later are the addresses of the nodes that come later.
var later = map[machine.NodeID]string{4: "node4:1", 5: "node5:1", 6: "node6:1"}

// withFleet runs a test in virtual time. The register has the value 1, and each message
// takes a millisecond.
func withFleet(t *testing.T, test func(ctx context.Context, t *testing.T, f *fleet)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, network: transporttest.NewLocal(1), disks: map[machine.NodeID]*disktest.Disk{}, hosts: map[machine.NodeID]*host.Host{}}
		defer c.close()
		f := &fleet{c, map[machine.NodeID]*group.Register[int]{}}
		f.add(1, 2, 3)
		require.NoError(t, f.at[1].Update(t.Context(), increment))
		test(within(t, time.Minute), t, f)
	})
}

// start starts a node. One that comes later knows only the address of node 1.
func (f *fleet) start(id machine.NodeID) {
	if f.disks[id] == nil {
		f.disks[id] = disktest.New(uint64(id))
	}
	name, known, first := fmt.Sprint("node", id), peers, majority(1, 2, 3)
	if id > 3 {
		known, first = map[machine.NodeID]string{1: peers[1], id: later[id]}, quorum.System{}
	}
	for other := range 6 {
		f.network.Delay(name, fmt.Sprint("node", other+1), time.Millisecond, time.Millisecond)
	}
	var err error
	f.hosts[id], err = host.Open(host.Config{
		ID: id, Cluster: "test", Listen: known[id], Peers: known, Dynamic: true, Join: id > 3, SegmentBytes: 64 << 10,
		Folder: f.disks[id].Folder(), Network: f.network.Host(name),
	})
	require.NoError(f.t, err)
	f.at[id], err = group.Open[int](f.hosts[id], group.Config{Group: 1, Nodes: first})
	require.NoError(f.t, err)
}

func (f *fleet) add(nodes ...machine.NodeID) {
	for _, id := range nodes {
		f.start(id)
	}
	for _, id := range nodes {
		require.NoError(f.t, f.at[id].Join(f.t.Context()))
	}
}

func (f *fleet) stop(nodes ...machine.NodeID) {
	for _, id := range nodes {
		require.NoError(f.t, f.hosts[id].Close())
	}
}

func (f *fleet) reads(want int, nodes ...machine.NodeID) {
	f.t.Helper()
	for _, id := range nodes {
		n, err := f.at[id].Read(within(f.t, time.Minute))
		require.NoError(f.t, err, "node %d", id)
		require.Equal(f.t, want, n, "node %d", id)
	}
}

func increment(n int) (int, error) { return n + 1, nil }

func majority(nodes ...machine.NodeID) quorum.System {
	s, err := quorum.Majority(nodes...)
	if err != nil {
		panic(err)
	}
	return s
}

func within(t *testing.T, d time.Duration) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	t.Cleanup(cancel)
	return ctx
}

func TestANodeThatHasLostItsDiskIsReplaced(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		f.stop(3)
		f.add(4)
		_, err := f.at[4].Read(ctx)
		require.ErrorIs(t, err, group.ErrElsewhere)
		require.NoError(t, f.at[2].Move(ctx, majority(1, 2, 4), later))
		f.stop(1)
		require.NoError(t, f.at[4].Update(ctx, increment))
		f.start(1)
		f.reads(2, 1, 2, 4)

		require.NoError(t, f.at[4].Delete(ctx))
		for _, id := range []machine.NodeID{1, 2, 4} {
			require.NoError(t, f.at[id].Removed(ctx), "nobody waits for node 3")
		}
	})
}

// TestAllNodesAreReplaced moves a register twice while each node updates it, and then
// starts the new nodes again without the old ones.
func TestAllNodesAreReplaced(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		f.add(4, 5, 6)
		var updates atomic.Int64
		var moved atomic.Bool
		var clients sync.WaitGroup
		for _, r := range f.at {
			clients.Go(func() {
				for ; !moved.Load(); time.Sleep(5 * time.Millisecond) {
					if err := r.Update(ctx, increment); !errors.Is(err, group.ErrElsewhere) && assert.NoError(t, err) {
						updates.Add(1)
					}
				}
			})
		}
		assert.NoError(t, f.at[1].Move(ctx, majority(1, 4, 5), later))
		assert.NoError(t, f.at[4].Move(ctx, majority(4, 5, 6), later))
		moved.Store(true)
		clients.Wait()
		for id := range peers {
			require.NoError(t, f.at[id].Removed(ctx))
			require.ErrorIs(t, f.at[id].Update(ctx, increment), group.ErrElsewhere)
		}
		f.stop(1, 2, 3, 4, 5, 6)
		f.start(5)
		f.start(6)
		require.Positive(t, updates.Load())
		f.reads(1+int(updates.Load()), 5, 6)
	})
}

func TestARegisterMovesBack(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		require.NoError(t, f.at[1].Move(ctx, majority(1), later))
		require.NoError(t, f.at[3].Removed(ctx))
		require.NoError(t, f.at[1].Update(ctx, increment))
		f.stop(3)
		f.start(3)
		require.ErrorIs(t, f.at[3].Join(ctx), group.ErrJoined)
		require.NoError(t, f.at[1].Move(ctx, majority(1, 2, 3), later))
		f.stop(1)
		f.reads(2, 3, 2)
		require.ErrorIs(t, f.at[3].Removed(within(t, time.Second)), context.DeadlineExceeded)
	})
}

// TestRemovedFindsAMissedMove makes no request at the node that was down.
func TestRemovedFindsAMissedMove(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		f.stop(3)
		require.NoError(t, f.at[1].Move(ctx, majority(1, 2), later))
		f.stop(1, 2) // which drops the messages that wait for node 3
		f.start(1)
		f.start(2)
		f.start(3)
		require.NoError(t, f.at[3].Removed(ctx))
	})
}

func TestRemovedWritesNothingWhileItWaits(t *testing.T) {
	withFleet(t, func(_ context.Context, t *testing.T, f *fleet) {
		time.Sleep(time.Minute) // virtual: the last update is over
		stalled := f.disks[3].Stall("*")
		defer f.disks[3].Resume()
		require.ErrorIs(t, f.at[3].Removed(within(t, 5*time.Minute)), context.DeadlineExceeded)
		select {
		case <-stalled:
			t.Fatal("node 3 has synced a file")
		default:
		}
	})
}

// TestAMoveIsResumed ends the host that moves after each of its steps.
func TestAMoveIsResumed(t *testing.T) {
	unknown := 0
	for after, done := time.Duration(0), false; !done; after += time.Millisecond {
		withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
			f.add(4)
			time.Sleep(time.Second) // virtual: all are connected
			result := make(chan error)
			go func() { result <- f.at[1].Move(ctx, majority(1, 2, 4), later) }()
			time.Sleep(after)
			f.stop(1)
			err := <-result
			if done = err == nil; errors.Is(err, group.ErrUnknown) {
				unknown++
			}
			if !done {
				require.NoError(t, f.at[2].Move(ctx, majority(1, 2, 4), later), "after %v", after)
			}
			require.NoError(t, f.at[3].Removed(ctx))
			f.reads(1, 4, 2)
		})
	}
	require.Positive(t, unknown)
}

// TestOneOfTwoMovesWins: both have seen the first nodes, and wait for node 4.
func TestOneOfTwoMovesWins(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		f.start(4)
		wanted := []quorum.System{majority(1, 2, 4), majority(1, 2, 3, 4)}
		var results [2]error
		var both sync.WaitGroup
		for i, to := range wanted {
			both.Go(func() { results[i] = f.at[machine.NodeID(i+1)].Move(ctx, to, later) })
		}
		time.Sleep(5 * time.Second) // virtual
		require.NoError(t, f.at[4].Join(ctx))
		both.Wait()
		winner := 0
		if results[0] != nil {
			winner = 1
		}
		require.NoError(t, results[winner])
		require.ErrorIs(t, results[1-winner], group.ErrConflict)
		nodes, err := f.at[4].Nodes(ctx)
		require.NoError(t, err)
		require.Equal(t, wanted[winner], nodes)
	})
}

func TestAnUpdateOutlastsAMove(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		move := sync.OnceValue(func() error { return f.at[2].Move(ctx, majority(1, 2), later) })
		require.NoError(t, f.at[1].Update(ctx, func(n int) (int, error) { return n + 1, move() }))
		f.reads(2, 1, 2)
	})
}

// TestAnUpdateIsNotRefusedForAnOldValue: node 1 has begun its next ballot before it was
// cut off, and has missed an update.
func TestAnUpdateIsNotRefusedForAnOldValue(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		f.reads(1, 1)
		time.Sleep(time.Second) // virtual: the promises arrive
		f.network.Isolate("node1")
		require.NoError(t, f.at[2].Update(ctx, increment))
		var seen []int
		require.NoError(t, f.at[1].Update(ctx, func(n int) (int, error) {
			f.network.Rejoin("node1")
			if seen = append(seen, n); n != 2 {
				return 0, errors.New("expected 2")
			}
			return 3, nil
		}))
		require.Equal(t, []int{1, 2}, seen)
	})
}

func TestMovesThatWouldLoseTheRegisterAreRefused(t *testing.T) {
	withFleet(t, func(ctx context.Context, t *testing.T, f *fleet) {
		f.start(4)
		f.add(5)
		time.Sleep(time.Second) // virtual: all are connected
		f.stop(3, 5)
		for want, to := range map[string]quorum.System{
			"call Move at a node that stays":      majority(2, 3),
			"expected one of []":                  {},
			"node 4 has not called Join":          majority(1, 4),
			"node 5 does not respond":             majority(1, 2, 5),
			`node 9 has the address ""`:           majority(1, 9),
			"only the nodes [1] respond and have": majority(1, 3),
		} {
			err := f.at[1].Move(within(t, 2*time.Second), to, later)
			require.ErrorContains(t, err, want)
			require.NotErrorIs(t, err, group.ErrUnknown)
		}
		nodes, err := f.at[2].Nodes(ctx)
		require.NoError(t, err)
		require.Equal(t, majority(1, 2, 3), nodes)

		var r *group.Register[int]
		for _, id := range []machine.NodeID{2, 1} { // each thinks that it is the first
			r, err = group.Open[int](f.hosts[id], group.Config{Group: 2, Nodes: majority(id)})
			require.NoError(t, err)
			require.NoError(t, r.Join(ctx))
		}
		require.ErrorContains(t, r.Move(within(t, time.Second), majority(1, 2), later), "node 2 has different Config.Nodes")
	})
}
