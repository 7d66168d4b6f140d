//go:build extended

package remedies

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// nodeID numbers the machines. It is also the node ID, except for named nodes.
type nodeID = machine.NodeID

// A world is the machines of one story, and the operator's view of them.
type world struct {
	t *testing.T
	// rt is the simulator, or nil in an unseeded story.
	rt       *sched.Scheduler
	service  service
	net      *transporttest.Net
	founders []nodeID
	servers  map[nodeID]*server
	// edit, if set, changes the configuration of every start.
	edit func(*replicated.Config)

	said         transcript
	writes       int
	acknowledged []int
	// backup is the file of takeBackup, and backedUp has its writes.
	backup   []byte
	backedUp []int

	// spareDisk is a disk that a story has taken out of its machine.
	spareDisk *disktest.Disk
	// volumes are the disks that are not mounted.
	volumes map[nodeID]*disktest.Disk
	// splits, if set, replaces the shard boundaries of a store.
	splits []string

	// isCreating lets the nodes that start create their cluster without an init.
	isCreating atomic.Bool

	realFiles bool
	dns       dns
	tokens    tokens
	resources resources
}

// A server is one machine. A story may change its fields while it is stopped.
type server struct {
	host  string
	peers replicated.Peers
	join  bool
	// disk is the data directory, unless dir names a real one.
	disk *disktest.Disk
	dir  string
	// edit, if set, changes the configuration of this machine.
	edit func(*replicated.Config)
	// bug is the fault of this machine's build, and database its state on disk.
	bug      bug
	database *database

	process *process
}

// A process is one run of a node. Its node and err are valid once started is closed.
type process struct {
	cancel  context.CancelFunc
	started chan struct{}
	node    node
	err     error
}

func newWorld(t *testing.T, s service, r remedy) *world {
	w := &world{t: t, service: s, net: transporttest.New(1), servers: map[nodeID]*server{}, realFiles: r.realFiles}
	for range cmp.Or(r.nodes, 3) {
		w.founders = append(w.founders, w.newServer())
	}
	for _, id := range w.founders {
		w.servers[id].peers = w.peersOf(w.founders...)
	}
	return w
}

// newServer adds a machine with an empty disk and an unused node ID.
func (w *world) newServer() nodeID {
	id := nodeID(len(w.servers) + 1)
	w.servers[id] = &server{host: fmt.Sprint("n", id)}
	w.emptyDisk(id)
	return id
}

// newJoiner adds a machine that is configured to join the running nodes.
func (w *world) newJoiner() nodeID {
	id := w.newServer()
	w.servers[id].peers = w.peersOf(append(w.running(), id)...)
	w.servers[id].join = true
	return id
}

func (w *world) address(id nodeID) string { return w.servers[id].host + ":1" }

func (w *world) peersOf(ids ...nodeID) replicated.Peers {
	peers := replicated.Peers{}
	for _, id := range ids {
		peers[id] = w.address(id)
	}
	return peers
}

// config returns the configuration of a machine, also for offline commands.
func (w *world) config(id nodeID) replicated.Config {
	s := w.servers[id]
	c := replicated.Config{
		ID: id, Peers: maps.Clone(s.peers), Join: s.join, Dir: s.dir,
		Log: w.service.log, SegmentBytes: 1 << 16,
		Network: w.network(s.host),
		Logger:  slog.New(slog.NewTextHandler(&w.said, &slog.HandlerOptions{ReplaceAttr: w.virtualTime})).With("machine", id),
	}
	if s.dir == "" {
		c.Folder = scheduledFolder{s.disk.Folder(), w.rt}
	}
	for _, edit := range []func(*replicated.Config){w.edit, s.edit} {
		if edit != nil {
			edit(&c)
		}
	}
	return c
}

// virtualTime gives a log line the time of the story. Package slog reads the machine's clock.
func (w *world) virtualTime(_ []string, a slog.Attr) slog.Attr {
	if a.Key == slog.TimeKey {
		return slog.Time(a.Key, w.rt.Now())
	}
	return a
}

// startConfig is config, with a name in place of the node ID if the service has names.
func (w *world) startConfig(id nodeID) replicated.Config {
	c := w.config(id)
	if !w.service.named {
		return c
	}
	c.ID, c.Peers, c.Join = 0, nil, false
	c.Listen = w.address(id)
	c.Naming.Name = cmp.Or(c.Naming.Name, fmt.Sprint("n", id))
	if c.Naming.Seeds == nil {
		c.Naming.Seeds = []string{everyNode + ":1"}
	}
	for _, founder := range w.founders {
		c.Naming.Founders = append(c.Naming.Founders, fmt.Sprint("n", founder))
	}
	return c
}

// launch starts processes, and does not wait for them. A start may fail.
func (w *world) launch(ids ...nodeID) {
	w.t.Helper()
	for _, id := range ids {
		s := w.servers[id]
		require.Nil(w.t, s.process, "node %d already runs", id)
		w.dns.set(s.host, true)
	}
	for _, id := range ids {
		config := w.startConfig(id)
		ctx, cancel := context.WithCancel(context.WithValue(context.Background(), serverKey{}, w.servers[id]))
		p := &process{cancel: cancel, started: make(chan struct{})}
		w.servers[id].process = p
		w.rt.Go(func() {
			defer close(p.started)
			p.node, p.err = w.service.start(ctx, w, config)
			w.said.note(p.err)
		})
	}
}

type serverKey struct{}

// serverOf returns the machine on which a service's start runs.
func serverOf(ctx context.Context) *server { return ctx.Value(serverKey{}).(*server) }

// start starts nodes at once, and requires that to succeed.
func (w *world) start(ids ...nodeID) {
	w.t.Helper()
	w.launch(ids...)
	for _, id := range ids {
		w.node(id)
	}
}

// create starts empty nodes as a new cluster. They create it themselves, so that no story
// needs the certificate of an administrator. The rows of empty_test.go run the init.
func (w *world) create(ids ...nodeID) {
	w.t.Helper()
	w.isCreating.Store(true)
	defer w.isCreating.Store(false)
	w.start(ids...)
}

// node waits until a launched node has started, and returns it.
func (w *world) node(id nodeID) node {
	w.t.Helper()
	p := w.servers[id].process
	require.NotNil(w.t, p, "node %d does not run", id)
	select {
	case <-sched.Case(w.rt, p.started):
	case <-sched.Wait(w.rt, w.rt.After(patience)):
		require.FailNow(w.t, "a start does not end", "node %d", id)
	}
	require.NoError(w.t, p.err, "start node %d", id)
	return p.node
}

// stop shuts nodes down, or ends their start. They may have failed, or be stopped.
func (w *world) stop(ids ...nodeID) {
	for _, id := range ids {
		s := w.servers[id]
		p := s.process
		if p == nil {
			continue
		}
		p.cancel()
		<-sched.Wait(w.rt, p.started)
		if p.err == nil {
			w.said.note(p.node.Err())
			ctx, cancel := w.rt.WithTimeout(context.Background(), 10*time.Second)
			_ = p.node.Shutdown(ctx) // the node may have failed, or lack a quorum
			cancel()
		}
		s.process = nil
		w.dns.set(s.host, false)
	}
}

// crash ends nodes without a word to their peers, as a power loss does.
func (w *world) crash(ids ...nodeID) {
	w.isolate(ids...)
	for _, id := range ids {
		if s := w.servers[id]; s.dir == "" {
			s.disk.Crash()
		}
	}
	w.stop(ids...)
	for _, id := range ids {
		w.net.Crash(w.servers[id].host)
	}
	w.rejoin(ids...)
}

func (w *world) restart(ids ...nodeID) {
	w.t.Helper()
	w.stop(ids...)
	w.start(ids...)
}

func (w *world) isolate(ids ...nodeID) {
	for _, id := range ids {
		w.net.Isolate(w.servers[id].host)
	}
}

func (w *world) rejoin(ids ...nodeID) {
	for _, id := range ids {
		w.net.Rejoin(w.servers[id].host)
	}
}

// running returns the nodes that were launched and not stopped, even if they have failed.
func (w *world) running() []nodeID {
	ids := slices.Sorted(maps.Keys(w.servers))
	return slices.DeleteFunc(ids, func(id nodeID) bool { return w.servers[id].process == nil })
}

// add starts a new node, and makes it a member.
func (w *world) add() nodeID {
	w.t.Helper()
	return w.replace()
}

// replace puts one new node in the place of stopped ones, as the manual says for the service.
func (w *world) replace(lost ...nodeID) nodeID {
	w.t.Helper()
	id := w.newJoiner()
	w.service.change(w, lost, id)
	return id
}

// write makes one write through each of these nodes, and requires its acknowledgment.
func (w *world) write(ids ...nodeID) {
	w.t.Helper()
	for _, id := range ids {
		require.NoError(w.t, w.tryWrite(id), "write through node %d", id)
	}
}

func (w *world) tryWrite(id nodeID) error {
	w.t.Helper()
	w.writes++
	err := w.node(id).write(w.ctx(), w.writes)
	if err == nil && !w.service.stateless {
		w.acknowledged = append(w.acknowledged, w.writes)
	}
	w.said.note(err)
	return err
}

// ctx returns the context for one call.
func (w *world) ctx() context.Context {
	ctx, cancel := w.rt.WithTimeout(context.Background(), patience)
	w.t.Cleanup(cancel)
	return ctx
}

// must requires that a step of the operator has succeeded.
func (w *world) must(err error) {
	w.t.Helper()
	require.NoError(w.t, err)
}

// refused requires that a step has failed. Its error may give advice.
func (w *world) refused(err error) {
	w.t.Helper()
	require.Error(w.t, err)
	w.said.note(err)
}

func (w *world) logTranscript() { w.t.Log("the nodes have said:\n" + w.said.tail(40)) }

// end stops the nodes of an unseeded story.
func (w *world) end() {
	if w.t.Failed() {
		w.logTranscript()
	}
	for _, s := range w.servers {
		if s.dir == "" {
			s.disk.Resume() // a stalled write would outlive the test
		}
	}
	w.crash(w.running()...)
}

// everyNode is the DNS name of all machines that run a node.
const everyNode = "all"

// dns is the name server of a world.
type dns struct {
	mu    sync.Mutex
	hosts map[string]bool
	// blank makes every lookup return no address.
	blank bool
}

func (d *dns) set(host string, runs bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.hosts == nil {
		d.hosts = map[string]bool{}
	}
	d.hosts[host] = runs
}

func (d *dns) setBlank(blank bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.blank = blank
}

// resolver is a machine's network, with the world's name server.
type resolver struct {
	transport.Network
	dns     *dns
	isLocal *atomic.Bool
}

func (r resolver) IsLocal() bool { return r.isLocal.Load() }

func (r resolver) Scheduler() *sched.Scheduler { return sched.Of(r.Network) }

func (r resolver) LookupHost(_ context.Context, name string) ([]string, error) {
	r.dns.mu.Lock()
	defer r.dns.mu.Unlock()
	if r.dns.blank {
		return nil, nil
	}
	if name != everyNode {
		return []string{name}, nil
	}
	hosts := slices.Sorted(maps.Keys(r.dns.hosts))
	return slices.DeleteFunc(hosts, func(host string) bool { return !r.dns.hosts[host] }), nil
}

func errorf(id nodeID, format string, args ...any) error {
	return fmt.Errorf("node %d: %w", id, fmt.Errorf(format, args...))
}
