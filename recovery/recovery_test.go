package recovery_test

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector/estimate"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestBadSettingsAreRefused(t *testing.T) {
	var s recovery.Strategy
	require.NoError(t, s.Set("chain"))
	require.ErrorContains(t, s.Set("ring"), `unknown strategy "ring", expected primary-backup, chain, replay or consensus`)
	require.Equal(t, recovery.Chain, s)
	_, err := recovery.Start(t.Context(), "", &counter{}, replicated.Config{})
	require.ErrorContains(t, err, "unknown strategy")
	_, err = recovery.Start(t.Context(), s, &counter{}, replicated.Config{Log: replicated.Raft})
	require.ErrorContains(t, err, "Config.Log is set")
	_, err = recovery.Consensus.Log(estimate.Fixed{Timeout: time.Second})(replicated.LogConfig{})
	require.ErrorContains(t, err, "Raft has its own timers")
}

func smallLog(c *replicated.Config) { c.SnapshotBytes = 2 << 10 }

func TestANodeReturnsAfterTheLogWasCut(t *testing.T) {
	for _, s := range strategies {
		run(t, s, smallLog, func(t *testing.T, c cluster) {
			old := c.Leader()
			c.do(old, "x")
			c.Crash(old)
			c.load(old%3+1, strings.Repeat("x", 4000), 5, 20) // several files of the log
			c.Start(old)
			c.await(c.whole)
			// whole concerns only the log. The node may apply it, and store a snapshot, a moment later.
			c.await(func() bool { return c.status(old).Snapshot > 0 })
			c.Crash(c.Leader())
			require.Equal(t, "102", c.do(old, "x"), s)
		})
	}
}

func TestAStandbyStaysColdUntilItTakesOver(t *testing.T) {
	run(t, recovery.Replay, smallLog, func(t *testing.T, c cluster) {
		old := c.Leader()
		c.load(old, "x", 1, 200)
		for _, id := range []machine.NodeID{old%3 + 1, (old+1)%3 + 1} {
			c.await(func() bool { return c.status(id).Snapshot > 100 })
			require.Zero(t, c.count(id), "it has cut its log without running the application")
		}
		c.Crash(old)
		require.Equal(t, "201", c.do(old%3+1, "x"))
		standby := 6 - old - c.Leader()
		require.Zero(t, c.count(standby))
		require.Equal(t, 201, c.read(standby))
	})
}

func TestAPrimaryThatStopsHandsOver(t *testing.T) {
	each(t, func(t *testing.T, c cluster) {
		old := c.Leader()
		c.do(old, "x")
		began := time.Now()
		c.Stop(old)
		require.Equal(t, "2", c.do(old%3+1, "x"))
		require.Less(t, time.Since(began), 800*time.Millisecond, "virtual time: nobody has waited for the timeout")
	})
}

func TestPhiAccrualDetectsSoonerOnACalmNetwork(t *testing.T) {
	phi := func(c *replicated.Config) {
		c.Log = recovery.PrimaryBackup.Log(estimate.Phi{Interval: 100 * time.Millisecond, Threshold: 8})
	}
	run(t, recovery.PrimaryBackup, phi, func(t *testing.T, c cluster) {
		old := c.Leader()
		time.Sleep(5 * time.Second) // virtual, to learn the intervals
		began := time.Now()
		c.Crash(old)
		c.do(old%3+1, "x")
		require.Less(t, time.Since(began), 800*time.Millisecond)
	})
}

// Whichever link is cut, the views come to rest, and the primary serves.
func TestOneLinkIsCut(t *testing.T) {
	for _, s := range strategies[:3] {
		for _, link := range [][2]machine.NodeID{{1, 2}, {2, 3}, {3, 1}} {
			run(t, s, nil, func(t *testing.T, c cluster) {
				c.do(1, "x")
				a, b := replicatedtest.Host(link[0]), replicatedtest.Host(link[1])
				c.Network.Cut(a, b)
				c.Network.Cut(b, a)
				time.Sleep(3 * time.Second) // virtual
				primary := c.Leader()
				view := c.status(primary).Term
				time.Sleep(3 * time.Second)
				require.Equal(t, "2", c.do(primary, "x"))
				require.Equal(t, 2, c.read(6-link[0]-link[1]))
				require.Equal(t, view, c.status(primary).Term, "%v without %v", s, link)
			})
		}
	}
}

func TestBackupRestoreAndTheLossOfAMajority(t *testing.T) {
	for _, s := range strategies[:3] {
		run(t, s, nil, func(t *testing.T, c cluster) {
			alone := func(config replicated.Config, prepare func(replicated.Config) error) {
				config.Peers, config.Log, config.SegmentBytes = replicated.Peers{config.ID: c.peers[config.ID]}, s.Log(nil), 128<<10
				require.NoError(t, prepare(config))
				config.Log = nil
				node, err := recovery.Start(t.Context(), s, &counter{}, config)
				require.NoError(t, err)
				result, err := node.Do(t.Context(), "x")
				require.NoError(t, err)
				require.NoError(t, node.Close(t.Context()))
				require.Equal(t, "2", result, s)
			}
			c.do(1, "x")
			c.await(c.whole)
			var backup bytes.Buffer
			require.NoError(t, c.Node(2).Backup(t.Context(), &backup))
			for id := range c.peers {
				c.Crash(id)
			}
			alone(c.config(3), func(config replicated.Config) error { return replicated.Recover(config) })
			fresh := c.config(1)
			fresh.Folder = disktest.New(1).Folder()
			alone(fresh, func(config replicated.Config) error { return replicated.Restore(config, &backup) })
		})
	}
}

func TestOptionsWithoutAnEffectAreRefused(t *testing.T) {
	for _, s := range strategies {
		_, err := s.Log(nil)(replicated.LogConfig{Nodes: []machine.NodeID{1}, ElectionTimeout: time.Second, Quiet: true})
		require.Equal(t, s == recovery.Consensus, err == nil, "%v: %v", s, err)
		_, err = s.Log(nil)(replicated.LogConfig{Nodes: []machine.NodeID{1}, ElectionTimeout: time.Second, Leases: true})
		require.Equal(t, s == recovery.Consensus || s == recovery.Chain, err == nil, "%v: %v", s, err)
	}
}

// Its lease would last longer than the others wait before they go on without it.
func TestAChainRefusesANodeWithAnotherTimeout(t *testing.T) {
	run(t, recovery.Chain, nil, func(t *testing.T, c cluster) {
		var nodes []*replicated.Node
		for i, timeout := range []time.Duration{0, time.Second, 8 * time.Second} {
			c.Crash(machine.NodeID(i + 1))
			config := c.config(machine.NodeID(i + 1))
			config.ElectionTimeout, config.SegmentBytes = timeout, 128<<10
			node, err := recovery.Start(t.Context(), recovery.Chain, &counter{}, config)
			if timeout > time.Second {
				require.ErrorContains(t, err, "election timeout of 8s")
				break
			}
			require.NoError(t, err)
			defer func() { require.NoError(t, node.Close(t.Context())) }() //nolint:gocritic // all run until the test ends
			nodes = append(nodes, node)
		}
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		_, err := nodes[0].Do(ctx, "x")
		require.NoError(t, err)
	})
}

// A command takes 5 s on each link. One node misses it, and fetches it later.
func TestLargeCommandOnSlowLinks(t *testing.T) {
	for _, s := range strategies {
		t.Run(string(s), func(t *testing.T) {
			run(t, s, nil, func(t *testing.T, c cluster) {
				leader, late := c.Node(c.Leader()), c.Leader()%3+1
				c.Stop(late)
				for from := range c.peers {
					for to := range c.peers {
						c.Network.Slow(replicatedtest.Host(from), replicatedtest.Host(to), 70_000)
					}
				}
				time.Sleep(3 * time.Second) // virtual: a chain continues without the node
				do := func(n *replicated.Node, command string, limit time.Duration) {
					ctx, cancel := context.WithTimeout(t.Context(), limit)
					defer cancel()
					_, err := n.Do(ctx, command)
					require.NoError(t, err)
				}
				_, before := leader.Leader()
				do(leader, strings.Repeat("x", 350_000), 6*time.Second)
				_, after := leader.Leader()
				require.Equal(t, before, after)

				c.Start(late)
				time.Sleep(9 * time.Second)
				do(c.Node(late), "no copy is left on a link", 2*time.Second)
			})
		})
	}
}
