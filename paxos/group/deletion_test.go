package group_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos/group"
)

// TestDelete deletes a register while node 3 is away. When it is back, it learns of the
// deletion, and all nodes remove what they have stored.
func TestDelete(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		registers := map[machine.NodeID]*group.Register[int]{}
		for id := range peers {
			registers[id] = register[int](c, id)
			require.NoError(t, registers[id].Join(t.Context()))
		}
		set := func(int) (int, error) { return 7, nil }
		require.NoError(t, registers[3].Update(t.Context(), set))
		require.NoError(t, c.hosts[3].Close())

		require.NoError(t, registers[1].Delete(t.Context()))
		require.NoError(t, registers[1].Delete(t.Context()), "it is deleted")
		_, err := registers[2].Read(t.Context())
		require.ErrorIs(t, err, group.ErrDeleted)
		require.ErrorIs(t, registers[2].Update(t.Context(), set), group.ErrDeleted)
		minute, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		require.ErrorIs(t, registers[1].Removed(minute), context.DeadlineExceeded, "node 3 does not know yet")

		c.open(3)
		registers[3] = register[int](c, 3)
		for _, r := range registers {
			require.NoError(t, r.Removed(t.Context()))
			_, err := r.Read(t.Context())
			require.ErrorIs(t, err, group.ErrDeleted)
			require.ErrorIs(t, r.Join(t.Context()), group.ErrDeleted)
		}
		for id := range peers {
			c.disks[id].Crash()
			_ = c.hosts[id].Close() // its disk is gone
		}

		for id := range peers { // its data is gone, but a Join at every start must not create it again
			c.open(id)
			r := register[int](c, id)
			require.NoError(t, r.Removed(t.Context()))
			require.ErrorIs(t, r.Join(t.Context()), group.ErrDeleted)
			_, err := r.Read(t.Context())
			require.ErrorIs(t, err, group.ErrNotJoined)
		}
		c.close()
	})
}

// TestTheDataIsRemovedAfterACrashThatFollowsDelete makes no further request, which would
// find the deletion again.
func TestTheDataIsRemovedAfterACrashThatFollowsDelete(t *testing.T) {
	for deleter := range peers {
		synctest.Test(t, func(t *testing.T) {
			c := newTimedCluster(t)
			defer c.close()
			registers := map[machine.NodeID]*group.Register[int]{}
			for id := range peers {
				registers[id] = register[int](c, id)
				require.NoError(t, registers[id].Join(t.Context()))
			}
			c.writes.Store(int64(10 * time.Millisecond)) // so that the crash can come before a sync

			require.NoError(t, registers[deleter].Delete(t.Context()))
			c.disks[deleter].Crash()
			_ = c.hosts[deleter].Close() // its disk is gone
			c.open(deleter)
			registers[deleter] = register[int](c, deleter)

			hour, cancel := context.WithTimeout(t.Context(), time.Hour)
			defer cancel()
			for id, r := range registers {
				require.NoError(t, r.Removed(hour), "node %d", id)
			}
		})
	}
}

// TestANodeThatJoinsAfterADeletionIsTold has node 3 join when the others have forgotten
// the register. Node 3 was told before, which it does not know any more if it was
// started again.
func TestANodeThatJoinsAfterADeletionIsTold(t *testing.T) {
	for name, restarts := range map[string]bool{"running": false, "started again": true} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				registers := map[machine.NodeID]*group.Register[int]{}
				for id := range peers {
					registers[id] = register[int](c, id)
				}
				for _, id := range []machine.NodeID{1, 2} {
					require.NoError(t, registers[id].Join(t.Context()))
				}
				require.NoError(t, registers[1].Update(t.Context(), func(int) (int, error) { return 7, nil }))
				require.NoError(t, registers[1].Delete(t.Context()))
				for _, id := range []machine.NodeID{1, 2} {
					require.NoError(t, registers[id].Removed(t.Context()))
				}
				if restarts {
					require.NoError(t, c.hosts[3].Close())
					c.open(3)
					registers[3] = register[int](c, 3)
					require.NoError(t, registers[3].Join(t.Context()))
				} else {
					require.ErrorIs(t, registers[3].Join(t.Context()), group.ErrDeleted)
				}
				hour, cancel := context.WithTimeout(t.Context(), time.Hour)
				defer cancel()
				_, err := registers[3].Read(hour)
				require.ErrorIs(t, err, group.ErrDeleted)
				require.NoError(t, registers[3].Removed(hour))
				c.close()
			})
		})
	}
}

func TestRemovedEndsWithTheHost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		r := register[int](c, 1)
		require.NoError(t, r.Join(t.Context()))
		removed := make(chan error)
		go func() { removed <- r.Removed(t.Context()) }()
		synctest.Wait()
		c.close()
		require.Error(t, <-removed)
	})
}
