package group_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet"
	"github.com/tenet-go/tenet/bft/group"
	"github.com/tenet-go/tenet/bft/group/grouptest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
)

var _ tenet.Service = (*group.Node)(nil)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// tally counts commands. A command is the number of spaces after its result.
type tally struct{ count int }

func (a *tally) Query(string) string { return strconv.Itoa(a.count) }

func (a *tally) Apply(_ uint64, command string) string {
	spaces, _ := strconv.Atoi(command)
	a.count++
	return a.Query("") + strings.Repeat(" ", spaces)
}

// Snapshot returns three chunks.
func (a *tally) Snapshot() io.WriterTo {
	return strings.NewReader(fmt.Sprintf("%600000d", a.count))
}

func (a *tally) Restore(r io.Reader) error {
	b, err := io.ReadAll(r)
	if err == nil {
		a.count, err = strconv.Atoi(strings.TrimLeft(string(b), " "))
	}
	return err
}

// cluster is four nodes on real disks and sockets. Node 4 tells the lies. Only
// the timeout of go test limits a wait.
type cluster struct {
	*testing.T
	ctx     context.Context
	members group.Membership
	faulty  transport.Network // of node 4
	timeout time.Duration
	dir     string
	nodes   [5]*group.Node
	apps    [5]*tally
}

func newCluster(t *testing.T, lies grouptest.Lies, checkpointBlocks uint32, running ...int) *cluster {
	addresses, err := loopback.Addresses(4)
	require.NoError(t, err)
	ctx := t.Context()
	if deadline, ok := t.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)*9/10)
		t.Cleanup(cancel)
	}
	c := &cluster{T: t, ctx: ctx, members: grouptest.Members(addresses, 1), faulty: grouptest.Liar(transport.TCP, lies), dir: t.TempDir()}
	c.members.CheckpointBlocks, c.timeout = checkpointBlocks, 50*time.Millisecond
	for _, id := range running {
		c.start(id)
	}
	return c
}

func (c *cluster) start(id int) {
	config := group.Config{
		Members: c.members, Key: grouptest.Key("node", id), Dir: filepath.Join(c.dir, strconv.Itoa(id)), Timeout: c.timeout, SegmentBytes: 1 << 20,
	}
	if id == 4 {
		config.Network = c.faulty
	}
	c.apps[id] = &tally{}
	node, err := group.Start(c.apps[id], config)
	require.NoError(c, err)
	c.nodes[id] = node
	c.Cleanup(func() { require.NoError(c, node.Shutdown(context.Background())) })
}

func (c *cluster) stop(id int) {
	require.NoError(c, c.nodes[id].Shutdown(c.ctx))
	require.ErrorIs(c, c.nodes[id].Err(), group.ErrClosed)
}

func (c *cluster) client() *group.Client {
	client, err := group.NewClient(group.ClientConfig{Members: c.members, Key: grouptest.Key("client", 1)})
	require.NoError(c, err)
	c.Cleanup(func() { require.NoError(c, client.Close()) })
	return client
}

func (c *cluster) expect(want int, call func(context.Context, string) (string, error)) {
	c.Helper()
	result, err := call(c.ctx, "")
	require.NoError(c, err)
	require.Equal(c, strconv.Itoa(want), result)
}

func (c *cluster) await(what string, done func() bool) {
	c.Helper()
	for !done() {
		require.NoError(c, c.ctx.Err(), what)
		time.Sleep(5 * time.Millisecond)
	}
}

func (c *cluster) awaitCount(id, want int) {
	c.Helper()
	c.await("the node catches up", func() (ok bool) { return c.nodes[id].ReadStale(func() { ok = c.apps[id].count == want }) == nil && ok })
}

// truncate applies commands until nodes 1, 2 and 4 have truncated their logs.
func (c *cluster) truncate(client *group.Client) (count int) {
	for c.nodes[1].Status().Truncated == 0 || c.nodes[2].Status().Truncated == 0 || c.nodes[4].Status().Truncated == 0 {
		count++
		c.expect(count, client.Do)
	}
	return count
}

func TestScenarioY10_AFaultyLeaderCannotBlockReads(t *testing.T) {
	c := newCluster(t, grouptest.Censor|grouptest.Withhold|grouptest.Deceive, 0, 1, 2, 3, 4)
	client := c.client()
	for count := 1; count <= 8; count++ { // each node leads several times
		c.expect(count, client.Do)
		c.expect(count, client.Query)
	}
}

// Node 3 fetches from node 4 first, which announces false heights (Y19) and
// serves false chunks (Y20). It applies each command once (Y17).
func TestScenarioY17_Y19_Y20_CatchUpTrustsOnlyCertifiedSnapshots(t *testing.T) {
	c := newCluster(t, grouptest.Corrupt, 8, 1, 2, 4)
	client := c.client()
	count := c.truncate(client)
	c.start(3)
	c.awaitCount(3, count)

	c.await("node 3 has a snapshot", func() bool { return c.nodes[3].Status().Checkpoint > 0 })
	c.stop(3)
	path := filepath.Join(c.dir, "3", "snapshots", "certified")
	snapshot, err := os.ReadFile(path)
	require.NoError(t, err)
	snapshot[300_000] = '7'
	require.NoError(t, os.WriteFile(path, snapshot, 0o600))
	c.start(3)
	c.stop(1)
	c.expect(count+1, client.Do)
	c.awaitCount(3, count+1)
}

func TestProofsSurviveARestartAndConvinceOnlyThisCluster(t *testing.T) {
	c := newCluster(t, grouptest.Equivocate, 0, 1, 2, 3, 4)
	for client, count := c.client(), 1; len(c.nodes[1].Proofs()) == 0; count++ {
		c.expect(count, client.Do)
	}
	before := c.nodes[1].Proofs()
	c.stop(4)
	c.stop(1)
	c.start(1)
	require.Equal(t, before, c.nodes[1].Proofs())
	proof, err := c.members.VerifyProof(before[0].Data)
	require.NoError(t, err)
	require.Equal(t, machine.NodeID(4), proof.Node)
	c.members.CheckpointBlocks++
	_, err = c.members.VerifyProof(proof.Data)
	require.Error(t, err)
}

// Responses are not signed, so only the connection says which node responds.
func TestAClientRefusesANodeAtTheAddressOfAnother(t *testing.T) {
	c := newCluster(t, 0, 0, 4)
	c.members.Nodes = slices.Clone(c.members.Nodes)
	first, last := &c.members.Nodes[0].Address, &c.members.Nodes[3].Address
	*first, *last = *last, *first
	client := c.client()
	c.await("the client reports the wrong key", func() bool {
		ctx, cancel := context.WithTimeout(c.ctx, time.Millisecond)
		defer cancel()
		_, err := client.Do(ctx, "")
		require.ErrorIs(t, err, group.ErrNotApplied)
		return strings.Contains(err.Error(), "node 1 at "+*first+": it has another key")
	})
}

type inbox chan string

func (i inbox) Message(from machine.NodeID, channel uint64, b []byte) {
	i <- fmt.Sprintf("%d bytes from %d on channel %d", len(b), from, channel)
}
func (i inbox) Part(machine.NodeID, uint64, []byte, []byte) { i <- "a part" }
func (i inbox) Serve(_ string, conn net.Conn)               { i <- "a client"; conn.Close() }

type zeros int

func (z zeros) AppendTo(b []byte) []byte { return append(b, make([]byte, z)...) }
func (zeros) String() string             { return "zeros" }

// The transport is what the host of node 1 sees of its peers.
func TestAPeerReachesTheHostOnlyAsItselfAndWithinLimits(t *testing.T) {
	c := newCluster(t, 0, 0)
	received, admitted := make(inbox, 16), sync.Map{}
	start := func(self machine.NodeID, key int, config transport.Config) *transport.Transport {
		config.Self, config.Cluster, config.Handler, config.Peers = self, "test", received, map[machine.NodeID]string{}
		config.Network = group.PeerNetwork(t, c.members, grouptest.Key("node", key))
		for i, node := range c.members.Nodes {
			config.Peers[machine.NodeID(i+1)] = node.Address
		}
		started, err := transport.Start(config)
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, started.Close()) })
		return started
	}
	start(1, 1, transport.Config{Listen: c.members.Nodes[0].Address, Admit: func(id machine.NodeID, _ [16]byte) error {
		admitted.Store(id, true)
		return nil
	}})
	for _, key := range []int{4, 5} { // of another member, and of none
		impostor := start(2, key, transport.Config{})
		c.await("the impostor is refused", func() bool { return impostor.Stats()[1].LastError != nil })
		require.NoError(t, impostor.Close())
	}
	_, found := admitted.Load(machine.NodeID(2))
	require.False(t, found)

	peer := start(4, 4, transport.Config{})
	c.await("node 4 connects", func() bool { return peer.Stats()[1].Connected })
	peer.SendPart(1, 0, zeros(1), 0, func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("")), nil })
	peer.Send(1, 1<<64-1, zeros(2)) // the host's control channel
	peer.Send(1, 1, zeros(3))
	require.Equal(t, "3 bytes from 4 on channel 1", <-received)
	peer.Send(1, 1, zeros(2<<20))
	c.await("node 4 is disconnected", func() bool { return peer.Stats()[1].LastError != nil })
	require.Empty(t, received)
}

func TestBadConfigurationsAreRejected(t *testing.T) {
	for want, change := range map[string]func(*group.Config){
		"there are 3 nodes":                      func(c *group.Config) { c.Members.Nodes = c.Members.Nodes[:3] },
		"there are 0 client keys":                func(c *group.Config) { c.Members.Clients = nil },
		"node 2 and client 1 have the same key":  func(c *group.Config) { c.Members.Clients[0] = c.Members.Nodes[1].Key },
		"the key of node 3 has 0 bytes":          func(c *group.Config) { c.Members.Nodes[2].Key = nil },
		`the address of node 1 is "a"`:           func(c *group.Config) { c.Members.Nodes[0].Address = "a" },
		"Key has 0 bytes":                        func(c *group.Config) { c.Key = nil },
		"the key is not among the nodes":         func(c *group.Config) { c.Key = grouptest.Key("client", 1) },
		"Timeout is -1s":                         func(c *group.Config) { c.Timeout = -time.Second },
		"data directory of another node":         func(c *group.Config) { c.Key = grouptest.Key("node", 2) },
		`it belongs to node 1 of cluster "bft m`: func(c *group.Config) { c.Members.CheckpointBlocks = 7 },
	} {
		c := newCluster(t, 0, 0)
		if strings.Contains(want, "another") || strings.Contains(want, "belongs") {
			c.start(1)
			c.stop(1)
		}
		config := group.Config{Members: c.members, Key: grouptest.Key("node", 1), Dir: filepath.Join(c.dir, "1")}
		change(&config)
		_, err := group.Start(&tally{}, config)
		require.ErrorContains(t, err, want)
	}
}

func TestReadinessNeedsAQuorum(t *testing.T) {
	c := newCluster(t, 0, 0, 1, 2)
	h := c.nodes[1].Health(c.ctx)
	require.False(t, h.Ready)
	require.Contains(t, h.Problems[0], "no quorum")
	c.start(3)
	c.await("node 1 is ready", func() bool { return c.nodes[1].Health(c.ctx).Ready })
	c.expect(1, c.client().Do)
	c.await("one of the two responses is counted", func() bool {
		return c.nodes[1].Health(c.ctx).Requests.Writes.Count+c.nodes[2].Health(c.ctx).Requests.Writes.Count > 0
	})
	c.stop(3)
	c.await("node 1 is not ready", func() bool { return !c.nodes[1].Health(c.ctx).Ready })
}
