//go:build extended

package replicatedtest_test

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// These tests run in the simulator, because only there each process has its own clock.

const decade = 10 * 365 * 24 * time.Hour

// timeTeller returns the log's time as the result of each command. So the nodes stop if
// they disagree about it.
type timeTeller struct{ rsm.LogView }

func (a *timeTeller) Apply(index uint64, _ string) string {
	return strconv.FormatInt(a.LogTime(index).UnixMilli(), 10)
}

func (*timeTeller) Snapshot() io.WriterTo   { return strings.NewReader("") }
func (*timeTeller) Restore(io.Reader) error { return nil }

// clockCluster has three nodes. The main process has the right time.
type clockCluster struct {
	*sim.World
	nodes map[*sim.Machine]*replicated.Node
	// latest is the last time that a command has got.
	latest time.Time
}

// runWithClocks runs a script with each kind of log.
func runWithClocks(t *testing.T, script func(*clockCluster)) {
	for name, change := range map[string]func(*replicated.Config){
		"raft":       func(*replicated.Config) {},
		"quiet":      func(c *replicated.Config) { c.Quiet = true },
		"multipaxos": func(c *replicated.Config) { c.Log = replicated.MultiPaxos },
		"chain":      func(c *replicated.Config) { c.Log = recovery.Chain.Log(nil) },
		"standby":    func(c *replicated.Config) { c.Log = recovery.Replay.Log(nil) },
	} {
		t.Run(name, func(t *testing.T) {
			system := &sim.System{
				Name: "clocks", SkipsProofs: true,
				Settings: []sim.Setting{
					sim.Choice("nodes", "3"), sim.Choice("drift", "0"), sim.Choice("latency", "5ms"),
					sim.Choice("election-timeout", "1s"), sim.Choice("clients", "0"), sim.Choice("think", "0s"),
				},
				New: func(w *sim.World) sim.Service {
					c := &clockCluster{World: w, nodes: map[*sim.Machine]*replicated.Node{}}
					node := func(p *sim.Process) error { return c.runNode(p, change) }
					return sim.Service{Node: node, Script: func() { script(c) }}
				},
			}
			require.Nil(t, system.Run(system.Draw(1), nil).Violation)
		})
	}
}

func (c *clockCluster) runNode(p *sim.Process, change func(*replicated.Config)) error {
	config := replicated.Config{
		ID: p.Machine.ID, Peers: c.Peers(), SegmentBytes: 1 << 16,
		Logger: p.Logger, Folder: p.Folder, Network: p.Network,
	}
	change(&config)
	node, err := replicated.Start(context.Background(), new(timeTeller), config)
	if err != nil {
		return err
	}
	c.nodes[p.Machine] = node
	select {
	case <-sched.Case(p.Scheduler, node.Done()):
	case <-sched.Wait(p.Scheduler, p.Stopping.Done()):
	}
	err = node.Err()
	ctx, cancel := p.WithTimeout(context.Background(), time.Second)
	defer cancel()
	_ = node.Close(ctx) // the last node has nobody to hand over to
	return err
}

// at calls f in the process of a node, until it succeeds.
func (c *clockCluster) at(m *sim.Machine, f func(context.Context, *replicated.Node) error) {
	c.Eventually(func() error {
		if m.Process == nil || c.nodes[m] == nil {
			return fmt.Errorf("node %d is down", m.ID)
		}
		node := c.nodes[m]
		return c.Call(m.Process, 10*time.Second, func(ctx context.Context) error { return f(ctx, node) })
	})
}

// tell returns the time that a command gets, which must not have fallen.
func (c *clockCluster) tell(m *sim.Machine) time.Time {
	var result string
	c.at(m, func(ctx context.Context, n *replicated.Node) (err error) {
		result, err = n.Do(ctx, "")
		return err
	})
	milliseconds, _ := strconv.ParseInt(result, 10, 64)
	told := time.UnixMilli(milliseconds)
	if told.Before(c.latest) {
		c.Failf("time", "it has fallen from %v to %v", c.latest, told)
	}
	c.latest = told
	return told
}

// requireRightTime sends a command through each of the machines.
func (c *clockCluster) requireRightTime(machines ...*sim.Machine) {
	const tolerance = 100 * time.Millisecond // a few delays of a message
	for _, m := range machines {
		before := c.Now()
		told := c.tell(m)
		if told.Before(before.Add(-tolerance)) || told.After(c.Now()) {
			c.Failf("time", "a command at node %d between %v and %v has got %v", m.ID, before, c.Now(), told)
		}
	}
}

// setClocks restarts machines, whose clocks are then ahead by skew.
func (c *clockCluster) setClocks(skew, downtime time.Duration, machines ...*sim.Machine) {
	var starts []func()
	for _, m := range machines {
		starts = append(starts, c.Begin("kill", m))
		delete(c.nodes, m)
		m.Skew = skew
	}
	c.Sleep(downtime)
	for _, start := range starts {
		start()
	}
}

func (c *clockCluster) leader() (leader *sim.Machine, problems []string) {
	c.at(c.Machines[0], func(ctx context.Context, n *replicated.Node) error {
		_, err := n.Do(ctx, "")
		id, _ := n.Leader()
		if err != nil || id == 0 {
			return fmt.Errorf("no leader: %w", err)
		}
		leader = c.Machines[id-1]
		return nil
	})
	c.at(leader, func(_ context.Context, n *replicated.Node) error {
		s, err := n.Status()
		problems = s.Problems()
		return err
	})
	return leader, problems
}

func TestOneWrongClockDoesNotMoveTheLogsTime(t *testing.T) {
	for _, skew := range []time.Duration{decade, -decade} {
		runWithClocks(t, func(c *clockCluster) {
			wrong := c.Machines[1]
			c.setClocks(skew, 0, wrong)
			c.requireRightTime(c.Machines...)

			// The node with the wrong clock leads in the end, even in a log without Transfer.
			for leader, _ := c.leader(); leader != wrong; leader, _ = c.leader() {
				c.setClocks(0, 5*time.Second, leader)
				c.Sleep(5 * time.Second)
			}
			c.Sleep(time.Minute)
			c.requireRightTime(c.Machines...)
			_, problems := c.leader()
			if len(problems) != 1 || !strings.HasPrefix(problems[0], "the clock of node 2 is 876") {
				c.Failf("report", "the leader has the problems %q", problems)
			}

			// This is the remedy that the problem names.
			c.setClocks(0, 0, wrong)
			c.requireRightTime(c.Machines...)
			c.Sleep(5 * time.Second)
			if _, problems := c.leader(); len(problems) > 0 {
				c.Failf("report", "the leader still has the problems %q", problems)
			}
		})
	}
}

func TestAClientsClockDoesNotMoveTheLogsTime(t *testing.T) {
	runWithClocks(t, func(c *clockCluster) {
		c.requireRightTime(c.Machines[0])
		p := c.OutsideSkewed("client", decade)
		c.Eventually(func() error {
			return c.Call(p, 10*time.Second, func(ctx context.Context) error {
				client, err := replicated.Dial(ctx, []string{c.Machines[0].Address}, replicated.ClientConfig{Network: p.Network})
				if err != nil {
					return err
				}
				defer func() { _ = client.Close() }() // it never fails
				_, err = client.Do(ctx, "")
				return err
			})
		})
		c.requireRightTime(c.Machines...)
	})
}

// The first command must not get the time of the last one before the outage. Of the two
// clocks that the leader can read, one is wrong.
func TestTheLogsTimeAfterAnOutage(t *testing.T) {
	runWithClocks(t, func(c *clockCluster) {
		c.requireRightTime(c.Machines...)
		start := c.Begin("kill", c.Machines[2])
		c.setClocks(decade, 0, c.Machines[1])
		c.setClocks(0, time.Minute, c.Machines[0])
		c.requireRightTime(c.Machines[:2]...)
		start()
	})
}

func TestTheLogsTimeKeepsRunningAfterAMajorityWasWrong(t *testing.T) {
	runWithClocks(t, func(c *clockCluster) {
		c.setClocks(10*time.Second, 0, c.Machines...)
		c.tell(c.Machines[0])
		c.setClocks(0, 0, c.Machines...)
		c.tell(c.Machines[0])

		for _, m := range slices.Repeat(c.Machines, 2) {
			before := c.tell(m)
			c.Sleep(5 * time.Second)
			passed := c.tell(m).Sub(before)
			if passed < 4500*time.Millisecond || passed > 5*time.Second {
				c.Failf("time", "%v have passed in 5 s", passed)
			}
		}
		c.Sleep(100 * time.Second) // ten times the error
		c.requireRightTime(c.Machines...)
	})
}
