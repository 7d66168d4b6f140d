package released

import (
	"archive/zip"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

var upgrade = flag.Bool("upgrade", false, "run TestRollingUpgrade, which needs git and builds the released commit")

const (
	release = "20c9781858779bb43e62259d94118f27bdbd3abb"
	// timeout bounds each wait. Only a failing test waits that long.
	timeout = 2 * time.Minute
)

func TestRollingUpgrade(t *testing.T) {
	if !*upgrade {
		t.Skip("run it with: go test ./internal/released -run TestRollingUpgrade -upgrade -v")
	}
	root := must(filepath.Abs("../.."))
	old, current := build(t, "old", export(t, root)), build(t, "new", root)
	for _, log := range []string{"raft", "multipaxos"} {
		t.Run(log, func(t *testing.T) {
			c := startProcesses(t, log, old)
			c.rotateLeadership()
			// A restarted node receives a snapshot from one of the other two. So
			// node 1 gets an old node's, and node 3, still old, a new node's.
			c.replace(1, current, graceful)
			c.replace(2, current, kill)
			c.replace(3, old, kill)
			c.replace(3, current, graceful)
			c.load.check(t, c.http)
		})
	}
}

// export returns a directory with the files of the released commit. Its path is
// stable, so that the build cache applies.
func export(t *testing.T, root string) string {
	git := exec.Command("git", "-C", root, "archive", "--format=zip", "-0", release)
	git.Stderr = t.Output()
	archive, err := git.Output()
	require.NoError(t, err, "cannot export commit %s: install git and use a full clone (git fetch --unshallow)", release)
	dir := filepath.Join(must(os.UserCacheDir()), "tenet", release)
	files := must(zip.NewReader(bytes.NewReader(archive), int64(len(archive))))
	if _, err := os.Stat(dir); err != nil {
		require.NoError(t, os.MkdirAll(filepath.Dir(dir), 0o755))
		unfinished := must(os.MkdirTemp(filepath.Dir(dir), "export"))
		require.NoError(t, os.CopyFS(unfinished, files))
		if err := os.Rename(unfinished, dir); err != nil { // a concurrent run was first
			require.NoError(t, os.RemoveAll(unfinished))
		}
	}
	for _, f := range files.File {
		if !f.FileInfo().IsDir() {
			cached, err := os.ReadFile(filepath.Join(dir, f.Name))
			require.True(t, err == nil && bytes.Equal(cached, must(fs.ReadFile(files, f.Name))), "%s differs from the released file: remove %s", f.Name, dir)
		}
	}
	return dir
}

// A version is the node program, built against a source tree.
type version struct{ name, tree, program string }

func build(t *testing.T, name, tree string) version {
	v := version{name, tree, filepath.Join(t.TempDir(), "node.exe")}
	cmd := exec.Command("go", "build", "-trimpath=false", "-buildvcs=false", "-o", v.program, must(filepath.Abs("testdata/node/main.go")))
	cmd.Dir = tree
	cmd.Env = append(cmd.Environ(), "GOWORK=off")
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "build the %s node: %s", name, out)
	return v
}

type process struct {
	version
	cmd   *exec.Cmd
	stdin io.Closer
}

func graceful(p *process) error { return errors.Join(p.stdin.Close(), p.cmd.Wait()) }

func kill(p *process) error {
	err := p.cmd.Process.Kill()
	_ = p.cmd.Wait() // reports the signal
	return err
}

// processes is a cluster of three node programs under load.
type processes struct {
	*testing.T
	log, dir    string
	peers, http replicated.Peers
	running     map[machine.NodeID]*process
	client      *replicated.Client
	load        *load
}

func startProcesses(t *testing.T, log string, v version) *processes {
	a := must(loopback.Addresses(6))
	c := &processes{
		T: t, log: log, dir: t.TempDir(), running: map[machine.NodeID]*process{},
		peers: replicated.Peers{1: a[0], 2: a[1], 3: a[2]}, http: replicated.Peers{1: a[3], 2: a[4], 3: a[5]},
	}
	t.Cleanup(func() {
		for id, p := range c.running {
			_ = kill(p) // it may have exited
			if t.Failed() {
				t.Logf("output of node %d:\n%s", id, must(os.ReadFile(c.path(id)+".log")))
			}
		}
	})
	for _, id := range c.peers.IDs() {
		c.start(id, v)
	}
	c.await("a connection", func(ctx context.Context) (err error) {
		c.client, err = replicated.Dial(ctx, a[:3], replicated.ClientConfig{})
		return err
	})
	t.Cleanup(func() { _ = c.client.Close() })
	c.load = startLoad(t, c.client, c.http)
	c.pad(2)
	return c
}

func (c *processes) path(id machine.NodeID) string { return filepath.Join(c.dir, fmt.Sprint(id)) }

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

// nodeInfo has the source file from which a process's replicated.Start was
// compiled, and the number of snapshots that the process has restored.
type nodeInfo struct {
	Source   string
	Restored int
}

func (c *processes) info(ctx context.Context, id machine.NodeID) (info nodeInfo, err error) {
	text, err := httpLog(c.http[id]).post(ctx, "/info", "")
	if err == nil {
		err = json.Unmarshal([]byte(text), &info)
	}
	return info, err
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

func (c *processes) start(id machine.NodeID, v version) {
	output := must(os.OpenFile(c.path(id)+".log", os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644))
	cmd := exec.Command(v.program, "-id", fmt.Sprint(id), "-dir", c.path(id), "-peers", c.peers.String(), "-log", c.log, "-http", c.http[id])
	cmd.Stderr = output
	stdin := must(cmd.StdinPipe())
	require.NoError(c, errors.Join(cmd.Start(), output.Close()))
	c.running[id] = &process{v, cmd, stdin}
	var info nodeInfo
	c.await(fmt.Sprint("the start of node ", id), func(ctx context.Context) (err error) {
		info, err = c.info(ctx, id)
		return err
	})
	source := filepath.Join(v.tree, "replicated", filepath.Base(info.Source))
	require.True(c, os.SameFile(must(os.Stat(source)), must(os.Stat(info.Source))), "the %s node was compiled from %s, expected %s", v.name, info.Source, source)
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

// replace stops a node while it leads, and starts another version on its data
// directory when it lags too far to catch up from the log.
func (c *processes) replace(id machine.NodeID, v version, stop func(*process) error) {
	c.await("a leadership transfer", func(ctx context.Context) error { return c.client.Transfer(ctx, id) })
	require.NoError(c, stop(c.running[id]))
	delete(c.running, id)
	c.pad(18) // logs keep 16 MiB of entries before a snapshot
	c.start(id, v)
	c.await(fmt.Sprint("a snapshot transfer to node ", id), func(ctx context.Context) error {
		info, err := c.info(ctx, id)
		if err == nil && info.Restored < 2 {
			err = fmt.Errorf("it restored %d snapshots, expected its own and the leader's", info.Restored)
		}
		return err
	})
	c.rotateLeadership()
}

// rotateLeadership lets each node lead for a term in which every client
// completes writes and reads.
func (c *processes) rotateLeadership() {
	for _, id := range c.peers.IDs() {
		c.await(fmt.Sprint("operations while node ", id, " leads"), func(ctx context.Context) error {
			if err := c.client.Transfer(ctx, id); err != nil {
				return err
			}
			before := c.status(id)
			if err := c.load.progress(ctx); err != nil {
				return err
			}
			if after := c.status(id); before.Leader != id || after.Leader != id || after.Term != before.Term {
				return fmt.Errorf("leadership changed: %v, then %v", before, after)
			}
			return nil
		})
	}
	c.Logf("%s %s %s: all clients succeeded under each leader", c.running[1].name, c.running[2].name, c.running[3].name)
}
