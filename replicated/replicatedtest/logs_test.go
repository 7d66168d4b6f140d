//go:build extended

package replicatedtest_test

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

// TestLogsSideBySide gives each log the same clients, the same network and the
// same crashes, and prints what they cost. Time is virtual: messages take one
// to two milliseconds, and disks no time.
func TestLogsSideBySide(t *testing.T) {
	sample.Deep(t)
	var table strings.Builder
	fmt.Fprintf(&table, "\n%-12s %21s %21s %14s %28s\n", "log", "messages a command", "syncs a command", "latency", "without a leader after a crash")
	for _, l := range logs {
		config := replicatedtest.Config{App: newCounter, Seed: 1, Change: func(c *replicated.Config) { c.Log = l.log }}
		replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
			slowLinks(c)
			busy, calm := load(t, c, 50, 40), load(t, c, 1, 200)
			outages := crashLeaders(t, c, 20)
			fmt.Fprintf(&table, "%-12s %6.2f busy, %.2f calm %6.2f busy, %.2f calm %14v %8v to %v, median %v\n",
				l.name, busy.messages, calm.messages, busy.syncs, calm.syncs, calm.latency.Round(10*time.Microsecond),
				outages[0].Round(time.Millisecond), outages[len(outages)-1].Round(time.Millisecond), outages[len(outages)/2].Round(time.Millisecond))
			// Elections begin between one and two timeouts of a second after the last
			// heartbeat, and some need a second attempt.
			require.Less(t, outages[len(outages)/2], 3*time.Second)
			require.Less(t, calm.syncs, 4.0, "one for each node, and few others")
		})
	}
	t.Log(table.String())
}

func slowLinks(c *replicatedtest.Cluster) {
	for from := range machine.NodeID(3) {
		for to := range machine.NodeID(3) {
			if from != to {
				c.Network.Delay(replicatedtest.Host(from+1), replicatedtest.Host(to+1), time.Millisecond, 2*time.Millisecond)
			}
		}
	}
}

// cost is what one command costs on average.
type cost struct {
	messages, syncs float64
	latency         time.Duration
}

// load lets clients at the leader make commands, one after the other each.
func load(t *testing.T, c *replicatedtest.Cluster, clients, commands int) cost {
	leader := c.Node(c.Leader())
	_, err := leader.Do(t.Context(), "1") // which opens the session
	require.NoError(t, err)
	messages, syncs := traffic(t, c)
	began := time.Now()
	var waiting sync.WaitGroup
	for range clients {
		waiting.Go(func() {
			for range commands {
				if _, err := leader.Do(t.Context(), "1"); err != nil {
					t.Error(err)
				}
			}
		})
	}
	waiting.Wait()
	took := time.Since(began)
	messagesAfter, syncsAfter := traffic(t, c)
	all := float64(clients * commands)
	return cost{float64(messagesAfter-messages) / all, float64(syncsAfter-syncs) / all, took / time.Duration(commands)}
}

// traffic returns how many messages the nodes have sent, and how often their
// disks were synced.
func traffic(t *testing.T, c *replicatedtest.Cluster) (messages, syncs uint64) {
	for id := range machine.NodeID(3) {
		s, err := c.Node(id + 1).Status()
		require.NoError(t, err)
		syncs += s.Log.Syncs
		for _, p := range s.Peers {
			messages += p.Sent
		}
	}
	return messages, syncs
}

// crashLeaders returns how long it took after each crash until another node
// answered a command, in ascending order.
func crashLeaders(t *testing.T, c *replicatedtest.Cluster, times int) []time.Duration {
	outages := make([]time.Duration, times)
	for i := range outages {
		leader := c.Leader()
		other := c.Node(leader%3 + 1)
		_, err := other.Do(t.Context(), "1")
		require.NoError(t, err)
		time.Sleep(time.Duration(i) * 37 * time.Millisecond) // at another moment between two heartbeats
		began := time.Now()
		c.Crash(leader)
		_, err = other.Do(t.Context(), "1")
		require.NoError(t, err)
		outages[i] = time.Since(began)
		c.Start(leader)
		time.Sleep(10 * time.Second)
	}
	slices.Sort(outages)
	return outages
}

// A node that is started on another log than before says so, and changes nothing.
func TestFoldersBelongToOneLog(t *testing.T) {
	for i, l := range logs {
		other := logs[(i+1)%len(logs)]
		log := l.log
		config := replicatedtest.Config{Nodes: 1, App: newCounter, Change: func(c *replicated.Config) { c.Log = log }}
		replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
			_, err := c.Node(1).Do(t.Context(), "5")
			require.NoError(t, err)
			c.Stop(1)
			_, err = replicated.Start(t.Context(), newCounter(), replicated.Config{
				ID: 1, Peers: replicated.Peers{1: "node1:7000"}, Folder: c.Disk(1).Folder(), Network: c.Network.Host("node1"), Log: other.log,
			})
			require.ErrorContains(t, err, "the data directory was written by "+l.name)
			c.Start(1)
			result, err := c.Node(1).Do(t.Context(), "1")
			require.NoError(t, err)
			require.Equal(t, "6", result)
		})
	}
}

// A backup has the application's state, and no more of the log than its length.
func TestBackupsMoveBetweenLogs(t *testing.T) {
	for i, l := range logs {
		config := replicatedtest.Config{Nodes: 1, App: newCounter, Change: func(c *replicated.Config) { c.Log = l.log }}
		replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
			_, err := c.Node(1).Do(t.Context(), "5")
			require.NoError(t, err)
			var backup bytes.Buffer
			require.NoError(t, c.Node(1).Backup(t.Context(), &backup))
			moved := replicated.Config{
				ID: 2, Peers: replicated.Peers{2: "node2:7000"}, Folder: disktest.New(1).Folder(), Network: c.Network.Host("node2"),
				Log: logs[(i+1)%len(logs)].log,
			}
			require.NoError(t, replicated.Restore(moved, &backup))
			node, err := replicated.Start(t.Context(), newCounter(), moved)
			require.NoError(t, err)
			result, err := node.Do(t.Context(), "1")
			require.NoError(t, err)
			require.Equal(t, "6", result)
			require.NoError(t, node.Close(t.Context()))
		})
	}
}

// Multi-Paxos has no entry before the first command.
func TestABackupOfAnEmptyLogIsRestored(t *testing.T) {
	config := replicatedtest.Config{Nodes: 1, App: newCounter, Change: func(c *replicated.Config) { c.Log = replicated.MultiPaxos }}
	replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
		var backup bytes.Buffer
		require.NoError(t, c.Node(1).Backup(t.Context(), &backup))
		info, err := replicated.CheckBackup(bytes.NewReader(backup.Bytes()))
		require.NoError(t, err)
		require.Zero(t, info.Index)
		for _, l := range logs {
			moved := replicated.Config{
				ID: 2, Peers: replicated.Peers{2: "node2:7000"}, Folder: disktest.New(1).Folder(), Network: c.Network.Host("node2"),
				Log: l.log, SegmentBytes: 1 << 16,
			}
			require.NoError(t, replicated.Restore(moved, bytes.NewReader(backup.Bytes())))
			node, err := replicated.Start(t.Context(), newCounter(), moved)
			require.NoError(t, err)
			require.NoError(t, node.Read(t.Context(), func() {}))
			result, err := node.Do(t.Context(), "1")
			require.NoError(t, err)
			require.Equal(t, "1", result)
			require.NoError(t, node.Close(t.Context()))
		}
	})
}
