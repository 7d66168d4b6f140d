//go:build extended

package released

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/internal/selftest/testca"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// timeout bounds each wait. Only a failing test waits that long.
const timeout = 2 * time.Minute

// callTimeout bounds one attempt of a wait, and one round of a client.
const callTimeout = timeout / 6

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
	p.cmd.Env = append(p.cmd.Environ(), "TENET_TREE="+from.version)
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

// An endpoint is the address of a program in testdata/programs, with the beginning
// of a path.
type endpoint string

func (e endpoint) post(ctx context.Context, path, body string) (string, error) {
	request := must(http.NewRequestWithContext(ctx, http.MethodPost, "http://"+string(e)+path, strings.NewReader(body)))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	result, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s", response.Status, result)
	}
	return string(result), err
}

// A caller sends requests to a program.
type caller interface {
	post(ctx context.Context, path, body string) (string, error)
}

// A nodeState says whether a node runs, in the words of a failure detector.
type nodeState string

const (
	nodeAlive nodeState = "alive"
	nodeLeft  nodeState = "left" // stopped gracefully
	nodeDead  nodeState = "dead"
)

// processes is a cluster of programs that take the flags of replicated.Flags.
// Its methods and maps take the keys of peers. These are the node IDs, unless
// named nodes have drawn their own.
type processes struct {
	*testing.T
	named            bool   // nodes start with names instead of IDs
	cluster          string // the name, unless it is the default one
	dir              string
	peers, endpoints replicated.Peers
	args             func(machine.NodeID) []string // the program's own arguments
	tls              *replicated.TLS
	running          map[machine.NodeID]*process
	// states has a nodeState for each node ID. Unlike running, the load may read it.
	states sync.Map
	// client is nil unless the service has a replicated log.
	client *replicated.Client
	admin  administrator
	load   *load
}

func newProcesses(t *testing.T, nodes int) *processes {
	c := &processes{T: t, dir: clusterDir(t), peers: replicated.Peers{}, endpoints: replicated.Peers{}, running: map[machine.NodeID]*process{}}
	addresses := must(loopback.Addresses(2 * nodes))
	for i := range nodes {
		id := machine.NodeID(i + 1)
		c.peers[id] = addresses[i]
		c.endpoints[id] = addresses[nodes+i]
	}
	return c
}

// runRole makes the nodes run a role of a program in testdata/programs.
func (c *processes) runRole(role string, flags ...string) {
	c.args = func(id machine.NodeID) []string {
		return slices.Concat([]string{role, "--http", c.endpoints[id]}, flags)
	}
}

// useTLS gives all nodes and clients a certificate with the roles of a peer and an
// administrator.
func (c *processes) useTLS() {
	ca := testca.CA(c, nil, "CA")
	c.tls = testca.Files(c.TempDir())
	testca.Write(c, c.tls.CA, ca)
	addAdmin := func(certificate *x509.Certificate) {
		certificate.URIs = append(certificate.URIs, must(url.Parse("tenet://cluster/tenet/admin")))
	}
	testca.Install(c, c.tls, ca.Issue(c, addAdmin))
}

func (c *processes) tlsFlags() []string {
	if c.tls == nil {
		return nil
	}
	return []string{"--cert", c.tls.Cert, "--key", c.tls.Key, "--ca", c.tls.CA, "--cert-roles"}
}

func (c *processes) clientConfig() replicated.ClientConfig {
	return replicated.ClientConfig{Cluster: c.cluster, TLS: c.tls}
}

func (c *processes) addresses() []string { return slices.Sorted(maps.Values(c.peers)) }

func (c *processes) endpoint(id machine.NodeID) endpoint { return endpoint(c.endpoints[id]) }

func (c *processes) dataDir(id machine.NodeID) string { return filepath.Join(c.dir, fmt.Sprint(id)) }

func (c *processes) state(id machine.NodeID) nodeState {
	state, _ := c.states.Load(id)
	return state.(nodeState)
}

// alive returns the nodes that run.
func (c *processes) alive() []machine.NodeID {
	return slices.DeleteFunc(c.peers.IDs(), func(id machine.NodeID) bool { return c.state(id) != nodeAlive })
}

func (c *processes) startAll(p program) {
	for _, id := range c.peers.IDs() {
		c.start(id, p)
	}
}

// An administrator moves the leadership, and appends padding to the log.
type administrator interface {
	Transfer(context.Context, machine.NodeID) error
	Do(ctx context.Context, padding string) (string, error)
}

// dial connects the checkout's client to the replicated log.
func (c *processes) dial() {
	c.await("a connection", func(ctx context.Context) (err error) {
		c.client, err = replicated.Dial(ctx, c.addresses(), c.clientConfig())
		return err
	})
	c.Cleanup(func() { _ = c.client.Close() })
	c.admin = c.client
}

func (c *processes) start(id machine.NodeID, p program) {
	args := slices.Concat(c.args(id), c.tlsFlags(), []string{"--dir", c.dataDir(id)})
	if c.named {
		args = append(args, "--name", fmt.Sprint("node-", id), "--founders", "node-1,node-2,node-3")
		if p.version == lastRelease.name && c.tls == nil {
			args = append(args, "--insecure-join") // it needs that on loopback too
		}
		args = append(args, "--advertise", c.peers[id], "--seeds", strings.Join(c.addresses(), ","))
	} else {
		args = append(args, "--id", fmt.Sprint(id), "--peers", c.peers.String())
	}
	c.running[id] = startProcess(c.T, p, args...)
	c.states.Store(id, nodeAlive)
}

// startClient starts a remote client of the nodes' role.
func (c *processes) startClient(p program) (endpoint, *process) {
	address := must(loopback.Addresses(1))[0]
	role := c.args(1)[0] + "-client"
	args := slices.Concat([]string{role, "--http", address, "--peers", c.peers.String()}, c.tlsFlags())
	return endpoint(address), startProcess(c.T, p, args...)
}

// stop stops a node, while it leads if it is a voter.
func (c *processes) stop(id machine.NodeID, how func(*process) error) {
	if c.client != nil {
		c.await("a leadership transfer", func(ctx context.Context) error {
			s := c.status(id)
			if !votes(s) {
				return nil
			}
			return c.admin.Transfer(ctx, s.ID)
		})
	}
	p := c.running[id]
	require.NoError(c, how(p), "the exit of node %d", id)
	delete(c.running, id)
	if p.cmd.ProcessState.Success() {
		c.states.Store(id, nodeLeft)
	} else {
		c.states.Store(id, nodeDead)
	}
}

func votes(s replicated.Status) bool {
	return slices.ContainsFunc(s.Members, func(m replicated.MemberStatus) bool { return m.ID == s.ID && m.Kind == "voter" })
}

// await retries f until it succeeds.
func (c *processes) await(what string, f func(context.Context) error) {
	c.Helper()
	for deadline := time.Now().Add(timeout); ; time.Sleep(10 * time.Millisecond) {
		if c.Failed() { // in a client of the load
			c.FailNow()
		}
		ctx, cancel := context.WithTimeout(c.Context(), callTimeout)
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

// call repeats a request until it has any response.
func (c *processes) call(e caller, path, request string) (response string) {
	c.Helper()
	c.await(fmt.Sprint(e, " ", path, " ", request), func(ctx context.Context) (err error) {
		response, err = e.post(ctx, path, request)
		return err
	})
	return response
}

// awaitResponse repeats a request until it has the response.
func (c *processes) awaitResponse(e caller, path, request, want string) {
	c.Helper()
	c.await(fmt.Sprint(e, " ", path, " ", request), func(ctx context.Context) error {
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
		if s, err = replicated.FetchStatus(ctx, c.peers[id], c.clientConfig()); err == nil && s.Paused {
			err = errors.New("the node is paused")
		}
		return err
	})
	return s
}

// pad appends a command of 1 MiB that changes nothing, until the running nodes have
// dropped all earlier entries from their logs.
func (c *processes) pad(padding string) {
	appendOne := func() {
		c.await("a large entry", func(ctx context.Context) error {
			_, err := c.admin.Do(ctx, padding)
			return err
		})
	}
	for range 18 { // logs keep 16 MiB of entries before a snapshot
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
// makes progress.
func (c *processes) rotateLeadership() {
	for _, id := range c.peers.IDs() {
		c.await(fmt.Sprint("operations while node ", id, " leads"), func(ctx context.Context) error {
			s := c.status(id)
			if !votes(s) {
				return c.load.progress(ctx)
			}
			if err := c.admin.Transfer(ctx, s.ID); err != nil {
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
}

// versions returns those of the running nodes, in order.
func (c *processes) versions() (all []string) {
	for _, id := range slices.Sorted(maps.Keys(c.running)) {
		all = append(all, c.running[id].version)
	}
	return all
}
