//go:build extended

package replicatedtest_test

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// blobFile returns the directory of a node's snapshots, and the last file in it
// that has a suffix, or "".
func blobFile(t *testing.T, c *replicatedtest.Cluster, id machine.NodeID, suffix string) (folder disk.Folder, name string) {
	folder, err := c.Disk(id).Folder().Sub("blobs-1")
	require.NoError(t, err)
	names, err := folder.Names()
	require.NoError(t, err)
	for _, n := range names {
		if strings.HasSuffix(n, suffix) {
			name = n
		}
	}
	return folder, name
}

var harms = map[string]func(*testing.T, *replicatedtest.Cluster, machine.NodeID, string){
	"corrupt": func(t *testing.T, c *replicatedtest.Cluster, id machine.NodeID, suffix string) {
		_, name := blobFile(t, c, id, suffix)
		c.Disk(id).Damage("blobs-1/"+name, 20)
	},
	"deleted": func(t *testing.T, c *replicatedtest.Cluster, id machine.NodeID, suffix string) {
		folder, name := blobFile(t, c, id, suffix)
		require.NoError(t, folder.Remove(name))
	},
}

func requireReplaced(t *testing.T, c *replicatedtest.Cluster, id machine.NodeID) {
	t.Helper()
	time.Sleep(5 * time.Second) // virtual
	s, err := c.Node(id).Status()
	require.NoError(t, err)
	require.NotZero(t, s.SnapshotsReplaced)
	require.Empty(t, s.Warnings)
}

// onRestored runs f on nodes that start from a backup. They have no entries before
// their snapshot, so a new node needs it.
func onRestored(t *testing.T, log replicated.Log, state string, f func(*testing.T, *replicatedtest.Cluster)) {
	var backup strings.Builder
	replicatedtest.Run(t, replicatedtest.Config{Nodes: 1, App: newFixed(state)}, func(t *testing.T, c *replicatedtest.Cluster) {
		require.NoError(t, c.Node(1).Backup(soon(t), &backup))
	})
	replicatedtest.Run(t, replicatedtest.Config{App: newFixed(state), Change: func(c *replicated.Config) {
		c.Log, c.SegmentBytes = log, 1<<16
		if names, _ := c.Folder.Names(); len(names) == 0 && !c.Join {
			require.NoError(t, replicated.Restore(*c, strings.NewReader(backup.String())))
		}
	}}, f)
}

func TestScenarioH43_TheLeaderReplacesABadSnapshot(t *testing.T) {
	for _, l := range logs {
		for name, harm := range harms {
			t.Run(l.name+"/"+name, func(t *testing.T) {
				onRestored(t, l.log, "state", func(t *testing.T, c *replicatedtest.Cluster) {
					leader := c.Leader()
					harm(t, c, leader, ".blob")
					require.NoError(t, c.Node(leader).Add(soon(t), c.Join()))
					requireReplaced(t, c, leader)
				})
			})
		}
	}
}

func TestScenarioH43_AFollowerWithCorruptPartsGetsAnotherSnapshot(t *testing.T) {
	sample.Deep(t)
	for name, harm := range harms {
		t.Run(name, func(t *testing.T) {
			onRestored(t, replicated.Raft, strings.Repeat("x", 3<<20), func(t *testing.T, c *replicatedtest.Cluster) {
				leader, m := c.Leader(), c.Join()
				c.Network.Slow(replicatedtest.Host(leader), replicatedtest.Host(m.ID), 2<<20)
				m.Kind = replicated.Learner
				require.NoError(t, c.Node(leader).Add(soon(t), m))
				part := ""
				for ctx := soon(t); part == ""; time.Sleep(10 * time.Millisecond) {
					require.NoError(t, ctx.Err())
					_, part = blobFile(t, c, m.ID, ".part")
				}
				c.Stop(m.ID) // so that it reads the parts again
				harm(t, c, m.ID, ".part")
				c.Start(m.ID)
				require.NoError(t, c.Node(leader).Promote(soon(t), m.ID))
				requireReplaced(t, c, leader)
			})
		})
	}
}

// No entry follows the snapshot, and nobody needs it until the restart.
func TestAnIdleNodeRestoresItsSnapshot(t *testing.T) {
	for name, harm := range harms {
		t.Run(name, func(t *testing.T) {
			replicatedtest.Run(t, replicatedtest.Config{Nodes: 1, App: newCounter, Change: func(c *replicated.Config) {
				c.SnapshotBytes, c.Quiet = 1000, true
			}}, func(t *testing.T, c *replicatedtest.Cluster) {
				_, err := c.Node(1).Do(soon(t), strings.Repeat("0", 1000)+"1")
				require.NoError(t, err)
				time.Sleep(time.Second) // virtual
				harm(t, c, 1, ".blob")
				time.Sleep(5 * time.Minute)
				requireReplaced(t, c, 1)
				c.Crash(1)
				c.Start(1)
				countTo(t, c.Node(1), 2)
			})
		})
	}
}

// stamped writes other bytes in each snapshot of the same state, as gob does for a map.
type stamped struct {
	fixed
	snapshots int
}

func (s *stamped) Snapshot() io.WriterTo {
	s.snapshots++
	return strings.NewReader(strings.Repeat("x", s.snapshots))
}

// The follower cannot write the same file again, so it needs a later log index.
func TestAnIdleFollowerReplacesASnapshotWithOtherBytes(t *testing.T) {
	config := replicatedtest.Config{
		App:    func() rsm.StateMachine { return new(stamped) },
		Change: func(c *replicated.Config) { c.Quiet = true },
	}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		follower := c.Leader()%3 + 1
		_, err := c.Node(follower).Do(soon(t), "")
		require.NoError(t, err)
		time.Sleep(time.Minute) // virtual; until no more entries follow
		require.NoError(t, c.Node(follower).Compact())
		harms["corrupt"](t, c, follower, ".blob")
		time.Sleep(5 * time.Minute)
		requireReplaced(t, c, follower)
	})
}

func TestASnapshotThatCannotBeReplacedIsAProblem(t *testing.T) {
	onRestored(t, replicated.Raft, "state", func(t *testing.T, c *replicatedtest.Cluster) {
		leader := c.Leader()
		harms["corrupt"](t, c, leader, ".blob")
		c.Disk(leader).Stall("blobs-1/*.writing")
		require.Error(t, c.Node(leader).Add(limited(t, 5*time.Second), c.Join()))
		s, err := c.Node(leader).Status()
		require.NoError(t, err)
		require.Contains(t, strings.Join(s.Problems(), "\n"), "is unusable")
	})
}
