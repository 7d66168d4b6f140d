// Package hashicorp runs a raft.FSM of github.com/hashicorp/raft on package
// replicated, for applications that move to Tenet. [Raft] has the common methods
// of raft.Raft, with the same signatures, futures and errors. [Import] and
// [Restore] move an existing cluster's data.
//
// The FSM must start empty, and write its whole state to each snapshot, unless
// Config.UseSnapshotStore is set.
//
// The nodes do not speak hashicorp/raft's protocol, so the whole cluster moves
// at once. [docs/build/hashicorp.md] has the steps, and lists what differs.
//
// [docs/build/hashicorp.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/hashicorp.md
package hashicorp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/internal/callback"
	"github.com/tenet-go/tenet/replicated"
)

// Config configures one server. It needs LocalID, Node.Dir, and either Address or
// Servers. With Stream, it may have neither.
type Config struct {
	// LocalID is this server's ID. An ID such as "3" is also the server's first
	// node ID in Tenet's logs and commands; other IDs are hashed.
	// The numbers range from 1 to 2^31-1. The hash is the ID's CRC-32 with the
	// top bit set, and collisions are refused.
	LocalID raft.ServerID
	// Address is where the other servers reach this one, if Servers is empty. A
	// server without data then waits for BootstrapCluster, or until a leader adds it.
	Address raft.ServerAddress
	// Servers replaces Address and BootstrapCluster. It lists the initial
	// voters, including this server, and must be the same on all of them. With
	// Node.Join, it lists this server and at least one running server. After the
	// first start, it only overrides the members' addresses.
	Servers []raft.Server
	// Stream, if not nil, carries all connections between the servers, as it does for
	// raft.NewNetworkTransport. Its Addr is the default for Address. The server closes
	// it when it shuts down, and so does a NewRaft that fails.
	Stream raft.StreamLayer
	// NoShutdownOnRemove makes a server that another one has removed wait to be
	// added again. Address implies it.
	NoShutdownOnRemove bool
	// ShedLoad keeps an overloaded FSM from working only for callers that have
	// given up. Apply and Barrier then wait while the FSM needs more than a quarter
	// of their timeout for the pending commands. If calls keep piling up, those
	// whose timeout passes fail with raft.ErrEnqueueTimeout.
	//
	// A burst of less than a second that fits into the queue is still applied
	// in full. Only the FSM's time is measured, and not that of a disk or link.
	ShedLoad bool
	// NotifyCh receives true when this server becomes the leader, and false when
	// that ends. Until a value is received, the server does not become the
	// leader again.
	NotifyCh chan<- bool
	// Snapshots receives the snapshots of [Raft.Snapshot]. By default the latest
	// is kept in memory. The node reads this store only with UseSnapshotStore.
	Snapshots raft.SnapshotStore
	// UseSnapshotStore makes all snapshots pass through Snapshots, one at a time: the
	// FSM persists only to its sinks, and restores only what it opens. An FSM with
	// incremental snapshots needs that. The node keeps a copy of the whole state for
	// other servers. The store must be empty at first, and belong to this server alone.
	//
	// The store may rename snapshots, and may refuse to open a new one for up
	// to a minute. Their ConfigurationIndex identifies the cluster and the data
	// directory. NewRaft refuses a store whose latest snapshot:
	//
	//   - is of hashicorp/raft, or was taken while this option was off;
	//   - is of another cluster, or precedes Restore or replicated.Recover;
	//   - belongs to another data directory, or stands beside an empty one. A
	//     server that has returned after its removal keeps its store, so it
	//     checks only the cluster's name and founders.
	//
	// A server stops if it becomes the leader with more commands in its store
	// than in its log, as when its data directory is an old copy.
	UseSnapshotStore bool
	// NoSnapshotRestoreOnStart means that the FSM starts with exactly the state of
	// the latest snapshot in Snapshots, or empty if there is none. It needs
	// UseSnapshotStore.
	NoSnapshotRestoreOnStart bool
	// Node has all other settings. Its ID and Peers are derived from LocalID and
	// Servers. Its Logger defaults to slog.Default().
	Node replicated.Config
}

// node returns the configuration for package replicated.
func (c Config) node() (replicated.Config, error) {
	n := c.Node
	n.ID, n.Peers = nodeID(c.LocalID), replicated.Peers{}
	var wrong []error
	if len(c.Servers) == 0 && c.Address != "" {
		c.Servers, n.PeersAreHints = []raft.Server{{ID: c.LocalID, Address: c.Address}}, true
	} else if c.Address != "" {
		wrong = append(wrong, errors.New("both Address and Servers are set, expected one of them"))
	}
	if c.UseSnapshotStore && c.Snapshots == nil {
		wrong = append(wrong, errors.New("UseSnapshotStore is set, but Snapshots is nil"))
	}
	if c.NoSnapshotRestoreOnStart && !c.UseSnapshotStore {
		wrong = append(wrong, errors.New("NoSnapshotRestoreOnStart is set, expected it only with UseSnapshotStore"))
	}
	known, listed := names{}, false
	for _, s := range c.Servers {
		if err := known.check(s.ID); err != nil {
			wrong = append(wrong, err)
		} else if known[nodeID(s.ID)] != "" {
			wrong = append(wrong, fmt.Errorf("server %q is listed twice", s.ID))
		} else if s.Suffrage != raft.Voter {
			wrong = append(wrong, fmt.Errorf("server %q is a %v, expected a voter: add it later with AddNonvoter", s.ID, s.Suffrage))
		}
		known[nodeID(s.ID)], n.Peers[nodeID(s.ID)] = s.ID, string(s.Address)
		listed = listed || s.ID == c.LocalID
	}
	if !listed {
		wrong = append(wrong, fmt.Errorf("LocalID %q is not in Servers", c.LocalID))
	}
	if len(wrong) > 0 {
		return n, fmt.Errorf("hashicorp: configuration: %w", errors.Join(wrong...))
	}
	if n.Logger == nil {
		n.Logger = slog.Default()
	}
	return n, nil
}

// Raft is one server. It is safe for concurrent use.
type Raft struct {
	config  Config
	machine *stateMachine
	// storedNames are those that the data directory had at the start.
	storedNames names
	// node is the latest node, which may have stopped, or nil.
	node atomic.Pointer[incarnation]
	// term is nil unless this server is the leader, and has applied all earlier
	// entries.
	term     atomic.Pointer[term]
	queue    *queue
	leaderCh chan bool
	audience chan *audience // holds it while it is not in use
	leaving  atomic.Bool    // the server has removed itself
	// changeQueue also keeps the replacement of a server from undoing its removal.
	changeQueue changeQueue
	// panics are those in the server's own goroutines. The node has those in its calls.
	panics callback.Panics
	// running ends at Shutdown, or when the last node stops. stopped is
	// closed when the goroutines have ended after that.
	running    context.Context
	stop       context.CancelFunc
	stopped    chan struct{}
	closeErr   error
	background sync.WaitGroup

	// The goroutine of run executes tasks, and owns the other fields.
	tasks   chan func()
	ended   <-chan error // receives when the node stops; nil while the server waits
	release func() error // see vacate
	used    bool         // the server has had a node
}

// term is one period of this server's leadership, which ends with ctx.
type term struct {
	*replicated.Term
	ctx  context.Context
	node *incarnation
}

// NewRaft starts a server. It returns after fsm has been restored from the
// latest snapshot, if there is one. fsm must be in its initial state, except with
// Config.NoSnapshotRestoreOnStart.
//
// The server treats a panic or a blocked call of fsm as a replicated.Node does:
//
//   - A panic in Apply or Restore stops the server, or fails NewRaft. A call
//     that never returns holds up commands, or NewRaft. A blocked Apply is
//     reported as ApplyBatch.
//   - A panic in Snapshot, Persist or Release counts as one in a state
//     machine's Snapshot, WriteTo or Close, so the server continues. In
//     [Raft.Snapshot], it fails the future and is logged, and a blocked call
//     keeps the future from completing.
//   - With Config.UseSnapshotStore, a blocked snapshot also holds up other
//     snapshots, and then commands. [Raft.Shutdown] reports it.
func NewRaft(c Config, fsm raft.FSM) (*Raft, error) {
	if c.Stream == nil {
		return newRaft(c, fsm)
	}
	if c.Node.Network != nil {
		_ = c.Stream.Close() // the other error matters more
		return nil, errors.New("hashicorp: configuration: both Stream and Node.Network are set, expected one of them")
	}
	if c.Address == "" && len(c.Servers) == 0 {
		c.Address = raft.ServerAddress(c.Stream.Addr().String())
	}
	network := newStreamNetwork(c.Stream)
	c.Node.Network, c.Stream = network, network.layer
	r, err := newRaft(c, fsm)
	if err != nil {
		_ = c.Stream.Close() // likewise
	}
	return r, err
}

func newRaft(c Config, fsm raft.FSM) (*Raft, error) {
	m, err := newStateMachine(fsm)
	if err != nil {
		return nil, err
	}
	if c.Node, err = c.node(); err != nil {
		return nil, err
	}
	if c.Snapshots == nil {
		c.Snapshots = raft.NewInmemSnapshotStore()
	}
	m.queue.shedLoad = c.ShedLoad
	r := &Raft{
		config: c, machine: m, queue: &m.queue, leaderCh: make(chan bool, 1), stopped: make(chan struct{}),
		audience: make(chan *audience, 1), tasks: make(chan func()),
	}
	r.audience <- &audience{}
	r.running, r.stop = context.WithCancel(context.Background())
	if c.UseSnapshotStore {
		m.store = &snapshotStore{SnapshotStore: c.Snapshots, running: r.running, configuration: r.configuration, turn: make(chan struct{}, 1)}
	}
	if err := r.begin(); err != nil {
		r.stop()
		return nil, err
	}
	go r.run()
	return r, nil
}

func (r *Raft) electionTimeout() time.Duration {
	return max(cmp.Or(r.config.Node.ElectionTimeout, time.Second), time.Millisecond)
}

// lead runs while this server is the leader.
func (r *Raft) lead(ctx context.Context, t *replicated.Term) error {
	// A leader has applied all committed commands, so the FSM's further ones are from
	// another history. The server would skip as many new commands.
	if s := r.machine.state.Load(); s.Ahead != 0 {
		return fmt.Errorf("hashicorp: the FSM has %d commands, but the cluster's log only %d: "+
			"the data directory may be older than Config.Snapshots; correct the paths, "+
			"or empty the store to drop those commands", s.Ahead, s.Index)
	}
	n := r.node.Load()
	// Servers that join later learn the initial servers' IDs from the log.
	for _, s := range slices.Concat(n.servers, []raft.Server{{ID: n.name}}) {
		if r.machine.state.Load().Names[nodeID(s.ID)] != "" {
			continue
		}
		if _, err := t.Do(ctx, nameEntry(s.ID)); err != nil && ctx.Err() != nil {
			return nil
		} // after another error, the next leader retries
	}
	r.term.Store(&term{t, ctx, n})
	r.notify(true)
	<-ctx.Done()
	r.term.Store(nil)
	r.notify(false)
	return nil
}

func (r *Raft) notify(leader bool) {
	r.observe()
	select {
	case <-r.leaderCh:
	default:
	}
	r.leaderCh <- leader
	if r.config.NotifyCh == nil {
		return
	}
	select {
	case r.config.NotifyCh <- leader:
		return
	case <-r.running.Done():
	case <-r.Node().Done():
	}
	select { // a server that stops does not wait for the receiver
	case r.config.NotifyCh <- leader:
	default:
	}
}

// leading returns the current term, or the error for a call that needs the
// leader.
func (r *Raft) leading() (*term, error) {
	if n := r.node.Load(); r.running.Err() != nil || n != nil && r.endsWith(n) {
		return nil, raft.ErrRaftShutdown
	}
	t := r.term.Load()
	if t == nil {
		return nil, raft.ErrNotLeader
	}
	if leader, number := t.node.Leader(); leader != t.node.config.ID || number != t.Number() {
		return nil, raft.ErrNotLeader
	}
	return t, nil
}

// Node returns the underlying node, for Read, Backup, Err and package monitor.
// Do not call its Do: the FSM gets commands only from Apply.
//
// A server that is added again after its removal gets another node. Node returns
// nil only with Config.Address or Config.NoShutdownOnRemove, while a server
// without data waits to be bootstrapped or added.
func (r *Raft) Node() *replicated.Node {
	if n := r.node.Load(); n != nil {
		return n.Node
	}
	return nil
}

// State returns Leader, Follower or Shutdown. A candidate, and a new leader that
// is still applying earlier entries, are reported as Follower.
func (r *Raft) State() raft.RaftState {
	switch _, err := r.leading(); {
	case err == nil:
		return raft.Leader
	case errors.Is(err, raft.ErrRaftShutdown):
		return raft.Shutdown
	}
	return raft.Follower
}

// Leader returns the leader's address, or "" if it is unknown.
func (r *Raft) Leader() raft.ServerAddress {
	address, _ := r.LeaderWithID()
	return address
}

// LeaderWithID returns the leader's address and ID, or "" if they are unknown.
func (r *Raft) LeaderWithID() (raft.ServerAddress, raft.ServerID) {
	n := r.node.Load()
	if n == nil {
		return "", ""
	}
	id, _ := n.Leader()
	if state := r.State(); state == raft.Leader || state == raft.Follower && id != n.config.ID {
		for _, m := range n.Members() {
			if m.ID == id {
				s := r.server(n, m)
				return s.Address, s.ID
			}
		}
	}
	return "", ""
}

// LeaderCh receives true when this server becomes the leader, and false when
// that ends. It keeps only the latest value; Config.NotifyCh loses none.
func (r *Raft) LeaderCh() <-chan bool { return r.leaderCh }

// VerifyLeader confirms with a quorum that this server is the leader. The FSM
// has then applied every command that was acknowledged before the call.
func (r *Raft) VerifyLeader() raft.Future {
	t, err := r.leading()
	if err != nil {
		return failed(err)
	}
	return start(func() error {
		err := t.node.Read(t.ctx, func() {})
		if now, _ := r.leading(); err != nil || now != t {
			return r.lost()
		}
		return nil
	})
}

// lost returns the error of a call that was in progress when the term ended.
func (r *Raft) lost() error {
	if r.State() == raft.Shutdown {
		return raft.ErrRaftShutdown
	}
	return raft.ErrLeadershipLost
}

// AppliedIndex returns the raft.Log.Index of the last command that the FSM has
// applied. It counts commands, and is not a position in Tenet's log.
func (r *Raft) AppliedIndex() uint64 { return r.machine.state.Load().applied() }

// CommitIndex returns the raft.Log.Index of the last committed command that has
// reached the FSM, which may still be applying it. On the leader, it covers every
// command that was acknowledged before the call.
func (r *Raft) CommitIndex() uint64 { return max(r.AppliedIndex(), r.machine.committed.Load()) }

// LastContact returns when this server last received a message from a leader, or
// the zero time. It is meaningful only on a follower.
//
// With Node.Quiet, it grows old while the group is idle, because no heartbeats
// arrive.
func (r *Raft) LastContact() time.Time {
	if n := r.Node(); n != nil {
		return n.LastContact()
	}
	return time.Time{}
}

// CurrentTerm returns the node's term plus the last term of an imported cluster.
func (r *Raft) CurrentTerm() uint64 {
	var number uint64
	if n := r.Node(); n != nil {
		_, number = n.Leader()
	}
	return r.machine.state.Load().BaseTerm + number
}

// LastIndex returns CommitIndex, because a command gets its index only when it is
// committed. It is 0 before the first command. After a restart it begins at the
// latest snapshot, so it does not show how much of the log is left to replay.
//
// raft-autopilot considers no server healthy while LastIndex or last_log_term
// is 0.
func (r *Raft) LastIndex() uint64 { return r.CommitIndex() }

// Stats returns state, term, last_log_index, last_log_term, commit_index,
// applied_index, last_contact, num_peers and latest_configuration. last_log_term is
// the term of the last applied command. The Status of [Raft.Node] has much more.
func (r *Raft) Stats() map[string]string {
	servers := r.configuration().Servers
	return map[string]string{
		"state":                r.State().String(),
		"term":                 fmt.Sprint(r.CurrentTerm()),
		"applied_index":        fmt.Sprint(r.AppliedIndex()),
		"commit_index":         fmt.Sprint(r.CommitIndex()),
		"last_log_index":       fmt.Sprint(r.LastIndex()),
		"last_log_term":        fmt.Sprint(r.machine.state.Load().Term),
		"last_contact":         r.contactAge(),
		"num_peers":            strconv.Itoa(r.countPeers(servers)),
		"latest_configuration": fmt.Sprintf("%+v", servers),
	}
}

// contactAge returns the age of LastContact in the format of hashicorp/raft.
func (r *Raft) contactAge() string {
	if r.State() == raft.Leader {
		return "0"
	}
	last := r.LastContact()
	if last.IsZero() {
		return "never"
	}
	return time.Since(last).String()
}

// countPeers counts the other voters. As in hashicorp/raft, only a voter has peers.
func (r *Raft) countPeers(servers []raft.Server) int {
	voters := slices.DeleteFunc(slices.Clone(servers), func(s raft.Server) bool { return s.Suffrage != raft.Voter })
	if !hasServer(voters, r.config.LocalID) {
		return 0
	}
	return len(voters) - 1
}

// Shutdown stops the server, and transfers leadership if it is the leader.
// Pending calls fail with raft.ErrRaftShutdown.
func (r *Raft) Shutdown() raft.Future {
	r.stop()
	return start(func() error {
		<-r.stopped
		return r.closeErr
	})
}

// future is the result of a call that runs in its own goroutine.
type future struct {
	done chan struct{}
	err  error
}

func start(f func() error) *future {
	result := &future{done: make(chan struct{})}
	go func() {
		defer close(result.done)
		result.err = f()
	}()
	return result
}

func failed(err error) *future { return start(func() error { return err }) }

func (f *future) Error() error {
	<-f.done
	return f.err
}

// Index is 0, because only commands have an index.
func (*future) Index() uint64 { return 0 }
