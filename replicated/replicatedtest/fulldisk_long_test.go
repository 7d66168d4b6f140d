//go:build extended

package replicatedtest_test

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// filling is a cluster of counters whose disks fill up.
type filling struct {
	*testing.T
	*replicatedtest.Cluster
	// sum counts the commands that were acknowledged.
	sum int
}

// addOne is a command of 4 kB.
var addOne = strings.Repeat("0", 4000) + "1"

var allThree = []machine.NodeID{1, 2, 3}

func runFilling(t *testing.T, change func(*replicated.Config), f func(*filling)) {
	for _, l := range logs {
		t.Run(l.name, func(t *testing.T) {
			configure := func(c *replicated.Config) {
				c.Log = l.log
				c.SegmentBytes = 128 << 10
				if change != nil {
					change(c)
				}
			}
			run(t, configure, func(t *testing.T, c *replicatedtest.Cluster) {
				cluster := &filling{T: t, Cluster: c}
				require.NoError(t, cluster.add(c.Node(c.Leader())))
				time.Sleep(time.Second) // the next segments are prepared
				f(cluster)
				cluster.freeAndCheck()
			})
		})
	}
}

type proposer interface {
	Do(ctx context.Context, command string) (string, error)
}

func (c *filling) add(d proposer) error {
	_, err := d.Do(limited(c.T, 10*time.Second), addOne)
	if err == nil {
		c.sum++
	}
	return err
}

func (c *filling) fill(ids ...machine.NodeID) {
	for _, id := range ids {
		c.Disk(id).Limit(c.Disk(id).Used())
	}
}

// addUntilRefused checks that the first failure is a prompt refusal.
func (c *filling) addUntilRefused(d proposer) error {
	for range 200 {
		begun := time.Now()
		if err := c.add(d); err != nil {
			require.ErrorIs(c, err, replicated.ErrLogFull)
			require.ErrorIs(c, err, replicated.ErrNotApplied)
			require.ErrorContains(c, err, "no space left on device")
			require.Less(c, time.Since(begun), time.Second)
			return err
		}
	}
	c.Fatal("no write was refused")
	return nil
}

func (c *filling) problems(id machine.NodeID) string {
	s, err := c.Node(id).Status()
	require.NoError(c, err)
	return strings.Join(s.Problems(), "\n")
}

func (c *filling) requireSum(id machine.NodeID) {
	var value int
	require.NoError(c, c.Node(id).Read(limited(c.T, 10*time.Second), func() { value = c.App(id).(*counter).value }))
	require.Equal(c, c.sum, value, "node %d", id)
}

// freeAndCheck follows the remedy, and checks that all is as before.
func (c *filling) freeAndCheck() {
	for _, id := range allThree {
		c.Disk(id).Limit(0)
	}
	time.Sleep(2 * time.Second)
	for _, id := range allThree {
		require.NoError(c, c.add(c.Node(id)))
	}
	c.Crash(1)
	c.Start(1)
	joined := c.Join()
	require.NoError(c, c.Node(2).Add(limited(c.T, time.Minute), joined))
	time.Sleep(20 * time.Second)
	for _, id := range append(allThree, joined.ID) {
		c.requireSum(id)
		require.Empty(c, c.problems(id))
	}
}

func (c *filling) followers() (a, b machine.NodeID) {
	a = c.Leader()%3 + 1
	return a, a%3 + 1
}

func TestAllDisksFill(t *testing.T) {
	runFilling(t, nil, func(c *filling) {
		leader := c.Leader()
		client, err := replicated.Dial(c.Context(), []string{"node1:7000"}, replicated.ClientConfig{Network: c.Network.Host("client")})
		require.NoError(c, err)
		defer func() { require.NoError(c, client.Close()) }()
		require.NoError(c, c.add(client))

		c.fill(allThree...)
		_ = c.addUntilRefused(c.Node(leader))
		time.Sleep(5 * time.Minute)
		require.Equal(c, leader, c.Leader())
		_ = c.addUntilRefused(client)
		for _, id := range allThree {
			_ = c.addUntilRefused(c.Node(id))
			c.requireSum(id)
			require.Contains(c, c.problems(id), "no space left on device")
			require.NoError(c, c.Node(id).Ready(limited(c.T, time.Second)))
		}
		// The logs differ by a few bytes, so the refusals may begin before the last one is full.
		require.Regexp(c, "the log is full|writes are refused", c.problems(leader))
		value, err := client.Query(limited(c.T, time.Second), "")
		require.NoError(c, err)
		require.Equal(c, strconv.Itoa(c.sum), value)

		// The reserve pays for elections and restarts.
		for range 3 {
			crashed := c.Leader()
			c.Crash(crashed)
			c.requireSum(crashed%3 + 1)
			c.Start(crashed)
			c.requireSum(crashed)
			_ = c.addUntilRefused(c.Node(crashed))
		}

		waited := make(chan error)
		node := c.Node(leader)
		go func() {
			_, err := node.Do(context.Background(), "1")
			waited <- err
		}()
		time.Sleep(time.Minute)
		for _, id := range allThree {
			c.Disk(id).Limit(0)
		}
		freed := time.Now()
		require.NoError(c, <-waited, "a call without a deadline waits")
		require.Less(c, time.Since(freed), 2*time.Second)
		c.sum++
	})
}

func TestAFullLeaderHandsOverAndForwardsWrites(t *testing.T) {
	runFilling(t, nil, func(c *filling) {
		full := c.Leader()
		c.fill(full)
		for range 150 { // several segments
			require.NoError(c, c.add(c.Node(full)))
		}
		require.NotEqual(c, full, c.Leader())

		// It follows a change of the leader, although it has stopped storing entries.
		next := 6 - full - c.Leader()
		require.NoError(c, c.Node(next).Transfer(limited(c.T, 10*time.Second), next))
		time.Sleep(time.Minute)
		require.NoError(c, c.add(c.Node(full)))
		require.Contains(c, c.problems(full), "the log is full")
		require.NotContains(c, c.problems(full), "paused")
		require.Empty(c, c.problems(next))
	})
}

func TestALeaderRefusesWritesWithoutAQuorumThatHasRoom(t *testing.T) {
	t.Run("two are full", func(t *testing.T) {
		runFilling(t, nil, func(c *filling) {
			leader := c.Leader()
			a, b := c.followers()
			c.fill(a, b)
			err := c.addUntilRefused(c.Node(leader))
			require.ErrorContains(c, err, "node "+strconv.Itoa(int(a)))
			time.Sleep(time.Minute)
			_ = c.addUntilRefused(c.Node(a))
			c.requireSum(b)
			require.Contains(c, c.problems(leader), "writes are refused")

			c.Disk(a).Limit(0)
			time.Sleep(2 * time.Second)
			require.NoError(c, c.add(c.Node(b)), "a quorum is enough")
		})
	})
	t.Run("one is full, and one is down", func(t *testing.T) {
		runFilling(t, nil, func(c *filling) {
			leader := c.Leader()
			a, b := c.followers()
			c.Crash(b)
			time.Sleep(time.Minute)
			c.fill(a)
			_ = c.addUntilRefused(c.Node(leader))
			c.requireSum(leader)
			c.Start(b)
		})
	})
}

func TestAReadSettlesACommandInDoubtWhileWritesAreRefused(t *testing.T) {
	runFilling(t, nil, func(c *filling) {
		leader := c.Leader()
		follower, _ := c.followers()
		require.NoError(c, c.add(c.Node(follower)))
		c.fill(allThree...)

		// The command is lost, and its retries come too late.
		from, to := replicatedtest.Host(follower), replicatedtest.Host(leader)
		c.Network.Cut(from, to)
		_, err := c.Node(follower).Do(limited(c.T, 100*time.Millisecond), "0")
		require.ErrorIs(c, err, replicated.ErrUnknown)
		c.Network.Reset(from, to)
		c.Network.Heal(from, to)
		// Without its acknowledgments, the follower would get all entries again in one
		// message, for which it has no room.
		time.Sleep(2 * time.Second)
		_ = c.addUntilRefused(c.Node(leader))
		time.Sleep(2 * time.Second)

		before, err := c.Node(leader).Status()
		require.NoError(c, err)
		c.requireSum(follower)
		after, err := c.Node(leader).Status()
		require.NoError(c, err)
		require.Greater(c, after.Committed, before.Committed, "the read has needed a commit")
	})
}

func TestASnapshotMakesRoomInAFullLog(t *testing.T) {
	config := replicatedtest.Config{Nodes: 1, App: newCounter, Change: func(c *replicated.Config) {
		c.SegmentBytes = 2 << 20
		c.SnapshotBytes = 1 << 30 // so that no snapshot is due
	}}
	replicatedtest.Run(t, config, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c := &filling{T: t, Cluster: cluster}
		node := c.Node(c.Leader())
		time.Sleep(time.Second)
		c.Disk(1).Limit(c.Disk(1).Used() + 1<<20) // enough for a snapshot, but not for a segment
		for c.problems(1) == "" {
			require.NoError(t, c.add(node))
		}
		// The log keeps the last 10,000 entries, so those must be small.
		batch := slices.Repeat([]string{"0"}, 500)
		for !strings.Contains(c.problems(1), "the log is full") {
			node.DoBatch(limited(t, time.Second), batch)
		}
		_ = c.addUntilRefused(node)

		time.Sleep(3 * time.Second)
		require.NoError(t, c.add(node))
		c.Crash(1)
		c.Start(1)
		c.requireSum(1)
	})
}

func TestASnapshotThatLacksSpaceIsReportedAndRetried(t *testing.T) {
	run(t, func(c *replicated.Config) { c.SnapshotBytes = 20_000 }, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c := &filling{T: t, Cluster: cluster}
		require.NoError(t, c.add(c.Node(1)))
		time.Sleep(time.Second)
		c.fill(1)
		for range 10 {
			require.NoError(t, c.add(c.Node(1)))
		}
		time.Sleep(time.Minute)
		require.Contains(t, c.problems(1), "until a snapshot succeeds")

		c.Disk(1).Limit(0)
		time.Sleep(20 * time.Second)
		require.Empty(t, c.problems(1))
		s, err := c.Node(1).Status()
		require.NoError(t, err)
		require.Positive(t, s.Snapshot)
	})
}

// noDescriptors is a directory in which no snapshot can be opened while lacking is set.
type noDescriptors struct {
	disk.Folder
	lacking *atomic.Bool
}

func (f noDescriptors) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return noDescriptors{sub, f.lacking}, err
}

// Rename completes a snapshot. The last descriptor is taken just then.
func (f noDescriptors) Rename(from, to string) error {
	if path.Ext(from) == ".part" {
		f.lacking.Store(true)
	}
	return f.Folder.Rename(from, to)
}

func (f noDescriptors) Open(name string) (disk.File, error) {
	if f.lacking.Load() {
		return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.EMFILE}
	}
	return f.Folder.Open(name)
}

func TestANodeWaitsForTheDescriptorOfASnapshot(t *testing.T) {
	var lacking atomic.Bool
	change := func(c *replicated.Config) {
		if c.ID == 4 {
			c.Folder = noDescriptors{c.Folder, &lacking}
		}
	}
	run(t, change, func(t *testing.T, cluster *replicatedtest.Cluster) {
		c := &filling{T: t, Cluster: cluster}
		leader := c.Node(c.Leader())
		require.NoError(t, c.add(leader))
		require.NoError(t, leader.Compact())
		joined := c.Join()
		added := make(chan error)
		go func() { added <- leader.Add(limited(t, time.Minute), joined) }()
		time.Sleep(10 * time.Second)
		require.True(t, lacking.Swap(false))
		require.NoError(t, <-added)
		c.requireSum(joined.ID)
	})
}

// One group fills the log that it shares with many quiet ones.
func TestQuietGroupsOutlastFullDisks(t *testing.T) {
	runFarm(t, replicated.Raft, 3, func(t *testing.T, f *farm) {
		f.change = func(c *replicated.Config) {
			c.Quiet = true
			c.SegmentBytes = 256 << 10
		}
		var groups []*replicated.Node
		for _, id := range allThree {
			require.NoError(t, f.servers[id].Close())
			f.open(id)
			for group := range uint64(30) {
				if node := f.start(id, 2+group); id == 1 {
					groups = append(groups, node)
				}
			}
		}
		for _, g := range groups {
			f.add(g, 1)
		}
		time.Sleep(time.Minute)

		for _, id := range allThree {
			f.disks[id].Limit(f.disks[id].Used())
		}
		c := &filling{T: t}
		_ = c.addUntilRefused(f.first[1])
		time.Sleep(time.Minute)
		for _, g := range groups {
			require.ErrorIs(t, c.add(g), replicated.ErrLogFull)
			require.NoError(t, g.Read(f.within(time.Second), func() {}))
		}

		for _, id := range allThree {
			f.disks[id].Limit(0)
		}
		time.Sleep(2 * time.Second)
		for _, g := range groups {
			f.add(g, 2)
		}
		time.Sleep(time.Minute)
		for _, g := range append(groups, f.first[1]) {
			s, err := g.Status()
			require.NoError(t, err)
			require.Empty(t, s.Problems())
			require.True(t, s.Quiet)
		}
	})
}
