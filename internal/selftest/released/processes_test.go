//go:build extended

package released

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// timeout bounds each wait. Only a failing test waits that long.
const timeout = 2 * time.Minute

type process struct {
	program
	cmd        *exec.Cmd
	outputFile string
}

// startProcess runs a program until the test ends, and prints its output if the
// test fails.
func startProcess(t *testing.T, from program, args ...string) *process {
	output := must(os.CreateTemp(t.TempDir(), "output"))
	p := &process{from, exec.Command(from.path, args...), output.Name()}
	p.cmd.Stderr = output
	must(p.cmd.StdinPipe()) // the programs in testdata exit when it is closed
	require.NoError(t, errors.Join(p.cmd.Start(), output.Close()))
	t.Cleanup(func() {
		_ = kill(p) // it may have exited
		if t.Failed() {
			t.Logf("output of %s %v:\n%s", p.version, args, p.output())
		}
	})
	return p
}

func (p *process) output() string { return string(must(os.ReadFile(p.outputFile))) }

func graceful(p *process) error {
	return errors.Join(p.cmd.Process.Signal(syscall.SIGTERM), p.cmd.Wait())
}

func kill(p *process) error {
	err := p.cmd.Process.Kill()
	_ = p.cmd.Wait() // reports the signal
	return err
}

// processes is a cluster of programs that take the flags of replicated.Flags.
// Its methods and maps take the keys of peers. These are the node IDs, unless
// named nodes have drawn their own.
type processes struct {
	*testing.T
	named            bool // nodes start with names instead of IDs
	dir              string
	peers, endpoints replicated.Peers
	args             func(machine.NodeID) []string // the program's own arguments
	running          map[machine.NodeID]*process
	client           *replicated.Client
	load             *load
}

func newProcesses(t *testing.T, nodes int) *processes {
	c := &processes{T: t, dir: clusterDir(t), peers: replicated.Peers{}, endpoints: replicated.Peers{}, running: map[machine.NodeID]*process{}}
	addresses := must(loopback.Addresses(2 * nodes))
	for i := range nodes {
		id := machine.NodeID(i + 1)
		c.peers[id], c.endpoints[id] = addresses[i], addresses[nodes+i]
	}
	return c
}

func (c *processes) addresses() []string { return slices.Sorted(maps.Values(c.peers)) }

func (c *processes) startAll(p program) {
	for _, id := range c.peers.IDs() {
		c.start(id, p)
	}
	c.await("a connection", func(ctx context.Context) (err error) {
		c.client, err = replicated.Dial(ctx, c.addresses(), replicated.ClientConfig{})
		return err
	})
	c.Cleanup(func() { _ = c.client.Close() })
}

func (c *processes) dataDir(id machine.NodeID) string { return filepath.Join(c.dir, fmt.Sprint(id)) }

func (c *processes) start(id machine.NodeID, p program) {
	args := append(c.args(id), "--dir", c.dataDir(id))
	if c.named {
		args = append(args, "--name", fmt.Sprint("node-", id), "--founders", "node-1,node-2,node-3", "--insecure-join")
		args = append(args, "--advertise", c.peers[id], "--seeds", strings.Join(c.addresses(), ","))
	} else {
		args = append(args, "--id", fmt.Sprint(id), "--peers", c.peers.String())
	}
	c.running[id] = startProcess(c.T, p, args...)
}

// stop stops a node, while it leads if it is a voter.
func (c *processes) stop(id machine.NodeID, how func(*process) error) {
	c.await("a leadership transfer", func(ctx context.Context) error {
		s := c.status(id)
		if !votes(s) {
			return nil
		}
		return c.client.Transfer(ctx, s.ID)
	})
	require.NoError(c, how(c.running[id]))
	delete(c.running, id)
}

func votes(s replicated.Status) bool {
	return slices.ContainsFunc(s.Members, func(m replicated.MemberStatus) bool { return m.ID == s.ID && m.Kind == "voter" })
}

// await retries f until it succeeds.
func (c *processes) await(what string, f func(context.Context) error) {
	c.Helper()
	for deadline := time.Now().Add(timeout); ; time.Sleep(10 * time.Millisecond) {
		ctx, cancel := context.WithTimeout(c.Context(), timeout/6)
		err := f(ctx)
		cancel()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			c.Fatalf("timed out waiting for %s: %v", what, err)
		}
	}
}

// awaitResponse repeats a request until it has the response.
func (c *processes) awaitResponse(e endpoint, path, request, want string) {
	c.Helper()
	c.await(fmt.Sprint(e, path, " ", request), func(ctx context.Context) error {
		got, err := e.post(ctx, path, request)
		if err == nil && got != want {
			err = fmt.Errorf("the response is %q, expected %q", got, want)
		}
		return err
	})
}

// awaitSnapshots waits until a node's process has loaded n snapshots.
func (c *processes) awaitSnapshots(id machine.NodeID, n int) {
	c.await(fmt.Sprint("a snapshot at node ", id), func(context.Context) error {
		if loaded := strings.Count(c.running[id].output(), "loaded the snapshot"); loaded < n {
			return fmt.Errorf("it loaded %d snapshots, expected %d", loaded, n)
		}
		return nil
	})
}

func (c *processes) status(id machine.NodeID) (s replicated.Status) {
	c.await("a status", func(ctx context.Context) (err error) {
		if s, err = replicated.FetchStatus(ctx, c.peers[id], replicated.ClientConfig{}); err == nil && s.Paused {
			err = errors.New("the node is paused")
		}
		return err
	})
	return s
}

// pad appends entries of 1 MiB that change nothing, and then more of them until
// the snapshots of all running nodes cover the first n.
func (c *processes) pad(n int) {
	padding := strings.Repeat("\xff", 1<<20)
	appendOne := func() {
		c.await("a large entry", func(ctx context.Context) error {
			_, err := c.client.Do(ctx, padding)
			return err
		})
	}
	for range n {
		appendOne()
	}
	var end uint64
	for id := range c.running {
		end = max(end, c.status(id).Committed)
	}
	for id := range c.running {
		c.await(fmt.Sprint("a snapshot at node ", id), func(context.Context) error {
			if s := c.status(id); s.Snapshot < end {
				appendOne()
				return fmt.Errorf("it covers %d of %d entries", s.Snapshot, end)
			}
			return nil
		})
	}
}

// rotateLeadership lets each voter lead for a term in which every client
// completes writes and reads.
func (c *processes) rotateLeadership() {
	for _, id := range c.peers.IDs() {
		c.await(fmt.Sprint("operations while node ", id, " leads"), func(ctx context.Context) error {
			s := c.status(id)
			if !votes(s) {
				return c.load.progress(ctx)
			}
			if err := c.client.Transfer(ctx, s.ID); err != nil {
				return err
			}
			before := c.status(id)
			if err := c.load.progress(ctx); err != nil {
				return err
			}
			if after := c.status(id); before.Leader != s.ID || after.Leader != s.ID || after.Term != before.Term {
				return fmt.Errorf("leadership changed: %v, then %v", before, after)
			}
			return nil
		})
	}
	c.Logf("%v: all clients succeeded under each leader", c.versions())
}

// versions returns those of the running nodes, in order.
func (c *processes) versions() (all []string) {
	for _, id := range slices.Sorted(maps.Keys(c.running)) {
		all = append(all, c.running[id].version)
	}
	return all
}
