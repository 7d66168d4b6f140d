package raft

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/hashicorp/go-hclog"
)

// MakeCluster starts n voters in memory, each with a [MockFSM], for tests of
// middleware. If conf is nil, the timeouts are 50 ms. Call Close on the result.
func MakeCluster(n int, t *testing.T, conf *Config) *cluster { //nolint:revive // as in hashicorp/raft
	return MakeClusterCustom(t, &MakeClusterOpts{Peers: n, Bootstrap: true, Conf: conf})
}

// MakeClusterNoBootstrap is [MakeCluster] with servers that have no configuration.
func MakeClusterNoBootstrap(n int, t *testing.T, conf *Config) *cluster { //nolint:revive // as in hashicorp/raft
	return MakeClusterCustom(t, &MakeClusterOpts{Peers: n, Conf: conf})
}

// MakeClusterCustom is [MakeCluster] with options. WaitForReplication and EnsureSame
// need each FSM to be a [MockFSM], or to lead to one through [WrappingFSM].
func MakeClusterCustom(t *testing.T, opts *MakeClusterOpts) *cluster { //nolint:revive // as in hashicorp/raft
	t.Helper()
	c := &cluster{t: t, config: testConfig(opts.Conf), timeout: opts.LongstopTimeout, events: make(chan Observation, maxObservations)}
	if c.timeout <= 0 {
		c.timeout = 5 * time.Second
	}
	c.failed, c.fail = context.WithCancel(context.Background())

	var first Configuration
	for range opts.Peers {
		address, transport := NewInmemTransport("")
		server := Server{ID: ServerID(address), Address: address}
		if c.config.ProtocolVersion >= 3 {
			server.ID = "server-" + server.ID
		}
		first.Servers = append(first.Servers, server)
		c.members = append(c.members, &testMember{Server: server, transport: transport, fsm: testFSM(opts)})
	}
	c.FullyConnect()
	for _, member := range c.members {
		if err := c.start(member, opts, first); err != nil {
			c.FailNowf("start server %s: %v", member.ID, err)
		}
	}
	return c
}

// cluster is the result of MakeCluster. Methods that wait fail the test after
// LongstopTimeout, which is 5 s by default.
type cluster struct {
	t       *testing.T
	config  Config
	timeout time.Duration
	members []*testMember
	// running leaves out the servers that were given to RemoveServer.
	running []*Raft
	events  chan Observation
	// failed ends when Failf is called, on any goroutine.
	failed context.Context
	fail   context.CancelFunc
}

type testMember struct {
	Server
	transport *InmemTransport
	fsm       FSM
	raft      *Raft
}

func testConfig(given *Config) Config {
	if given != nil {
		return *given
	}
	config := *DefaultConfig()
	config.HeartbeatTimeout = 50 * time.Millisecond
	config.ElectionTimeout = config.HeartbeatTimeout
	config.LeaderLeaseTimeout = config.HeartbeatTimeout
	config.CommitTimeout = config.HeartbeatTimeout / 10
	return config
}

func testFSM(opts *MakeClusterOpts) FSM {
	switch {
	case opts.ConfigStoreFSM:
		return &MockFSMConfigStore{FSM: new(MockFSM)}
	case opts.MakeFSMFunc != nil:
		return opts.MakeFSMFunc()
	default:
		return new(MockFSM)
	}
}

// start ignores opts.MonotonicLogs, because this library leaves no gap in any log.
func (c *cluster) start(member *testMember, opts *MakeClusterOpts, first Configuration) error {
	config := c.config
	config.LocalID = member.ID
	config.Logger = hclog.New(&hclog.LoggerOptions{Name: string(member.ID), Output: c.t.Output()})
	store := NewInmemStore()
	snapshots, err := NewFileSnapshotStoreWithLogger(c.t.TempDir(), 3, config.Logger)
	if err != nil {
		return err
	}
	if opts.Bootstrap {
		if err := BootstrapCluster(&config, store, store, snapshots, member.transport, first); err != nil {
			return err
		}
	}
	member.raft, err = NewRaft(&config, member.fsm, store, store, snapshots, member.transport)
	if err != nil {
		return err
	}
	// A server must not log or write after the end of its test.
	c.t.Cleanup(func() { _ = member.raft.Shutdown().Error() })
	member.raft.RegisterObserver(NewObserver(c.events, false, nil))
	c.running = append(c.running, member.raft)
	return nil
}

// Close shuts down the servers, and waits for them.
func (c *cluster) Close() {
	for _, r := range c.running {
		r.Shutdown()
	}
	for _, r := range c.running {
		_ = r.Shutdown().Error() // it is always nil
	}
}

// Merge adds the servers of another cluster. It neither connects them nor changes
// a configuration.
func (c *cluster) Merge(other *cluster) {
	c.members = append(c.members, other.members...)
	c.running = append(c.running, other.running...)
}

// RemoveServer leaves a server out of later checks of states and configurations.
func (c *cluster) RemoveServer(id ServerID) {
	c.running = slices.DeleteFunc(c.running, func(r *Raft) bool { return r.self.ID == id })
}

// IndexOf returns the position of a server in the cluster, or -1.
func (c *cluster) IndexOf(r *Raft) int { return slices.Index(c.running, r) }

// Failf fails the test, and ends the methods that wait. Any goroutine may call it.
func (c *cluster) Failf(format string, args ...any) {
	c.t.Helper()
	c.t.Errorf(format, args...)
	c.fail()
}

// FailNowf fails and ends the test. Only the test's goroutine may call it.
func (c *cluster) FailNowf(format string, args ...any) {
	c.t.Helper()
	c.t.Fatalf(format, args...)
}

// FullyConnect connects each server with all others.
func (c *cluster) FullyConnect() {
	for _, from := range c.members {
		for _, to := range c.members {
			if from != to {
				from.transport.Connect(to.Address, to.transport)
			}
		}
	}
}

// Disconnect partitions one server from all others.
func (c *cluster) Disconnect(a ServerAddress) { c.Partition([]ServerAddress{a}) }

// Partition disconnects the given servers from the others, in both directions.
func (c *cluster) Partition(far []ServerAddress) {
	for _, from := range c.members {
		for _, to := range c.members {
			if slices.Contains(far, from.Address) != slices.Contains(far, to.Address) {
				from.transport.Disconnect(to.Address)
			}
		}
	}
}

// WaitEventChan returns a channel that is closed after an observation that passes
// the filter, which may be nil, or when ctx ends.
func (c *cluster) WaitEventChan(ctx context.Context, filter FilterFn) <-chan struct{} {
	done := make(chan struct{})
	go func() {
		c.nextEvent(ctx, filter)
		close(done)
	}()
	return done
}

// WaitEvent waits for an observation that passes the filter, or for the timeout.
func (c *cluster) WaitEvent(filter FilterFn, timeout time.Duration) { c.waitEvent(filter, timeout) }

// waitEvent reports whether the observation has come.
func (c *cluster) waitEvent(filter FilterFn, timeout time.Duration) bool {
	ctx, cancel := context.WithTimeout(c.failed, timeout)
	defer cancel()
	found := c.nextEvent(ctx, filter)
	if c.failed.Err() != nil {
		c.t.FailNow()
	}
	return found
}

func (c *cluster) nextEvent(ctx context.Context, filter FilterFn) bool {
	for {
		select {
		case observation := <-c.events:
			if filter == nil || filter(&observation) {
				return true
			}
		case <-ctx.Done():
			return false
		}
	}
}

// await fails t unless check returns nil in time.
func (c *cluster) await(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(c.timeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatalf("after %v: %v", c.timeout, err)
		}
		c.waitEvent(func(*Observation) bool { return false }, c.config.CommitTimeout)
	}
}

// GetInState waits until no election has been seen for two timeouts, and returns
// the servers in a state.
func (c *cluster) GetInState(s RaftState) []*Raft {
	c.t.Helper()
	quiet := 2*max(c.config.HeartbeatTimeout, c.config.ElectionTimeout) + c.config.CommitTimeout
	c.await(c.t, func() error {
		hasTerm := slices.ContainsFunc(c.running, func(r *Raft) bool { return r.CurrentTerm() > 0 })
		if !hasTerm || c.waitEvent(isElection, quiet) {
			return fmt.Errorf("the states are not stable: %v", c.running)
		}
		return nil
	})
	return slices.DeleteFunc(slices.Clone(c.running), func(r *Raft) bool { return r.State() != s })
}

func isElection(o *Observation) bool {
	_, isState := o.Data.(RaftState)
	_, isVote := o.Data.(RequestVoteRequest)
	return isState || isVote
}

func (c *cluster) exactly(count int, s RaftState) []*Raft {
	c.t.Helper()
	found := c.GetInState(s)
	if len(found) != count {
		c.t.Fatalf("%d servers are in the state %v, expected %d: %v", len(found), s, count, c.running)
	}
	return found
}

// Leader returns the leader once the states are stable. There must be exactly one.
func (c *cluster) Leader() *Raft {
	c.t.Helper()
	return c.exactly(1, Leader)[0]
}

// Followers is WaitForFollowers for all servers but one.
func (c *cluster) Followers() []*Raft {
	c.t.Helper()
	return c.exactly(len(c.running)-1, Follower)
}

// WaitForFollowers returns the followers once the states are stable. There must be
// exactly that many.
func (c *cluster) WaitForFollowers(expFollowers int) []*Raft {
	c.t.Helper()
	return c.exactly(expFollowers, Follower)
}

// EnsureLeader fails t unless each server has that leader now; "" is none.
func (c *cluster) EnsureLeader(t *testing.T, expect ServerAddress) {
	t.Helper()
	for _, r := range c.running {
		if leader, _ := r.LeaderWithID(); leader != expect {
			t.Fatalf("%v has the leader %q, expected %q", r, leader, expect)
		}
	}
}

// WaitForReplication waits until each FSM has exactly that many commands.
func (c *cluster) WaitForReplication(fsmLength int) {
	c.t.Helper()
	c.await(c.t, func() error {
		for _, member := range c.members {
			if length := len(c.mockOf(member.fsm).Logs()); length != fsmLength {
				return fmt.Errorf("the FSM of %s has %d commands, expected %d", member.ID, length, fsmLength)
			}
		}
		return nil
	})
}

// EnsureSame waits until all FSMs have the same commands and configurations.
func (c *cluster) EnsureSame(t *testing.T) {
	t.Helper()
	c.await(t, func() error {
		for _, member := range c.members {
			if first := c.members[0]; contentOf(c.mockOf(member.fsm)) != contentOf(c.mockOf(first.fsm)) {
				return fmt.Errorf("the FSMs of %s and %s differ", first.ID, member.ID)
			}
		}
		return nil
	})
}

// EnsureSamePeers waits until all servers have the same configuration.
func (c *cluster) EnsureSamePeers(t *testing.T) {
	t.Helper()
	c.await(t, func() error {
		for _, r := range c.running {
			want := c.running[0].GetConfiguration().Configuration().Servers
			if got := r.GetConfiguration().Configuration().Servers; !slices.Equal(got, want) {
				return fmt.Errorf("%v has the servers %v, but %v has %v", r, got, c.running[0], want)
			}
		}
		return nil
	})
}

func (c *cluster) mockOf(fsm FSM) *MockFSM {
	switch f := fsm.(type) {
	case *MockFSM:
		return f
	case *MockFSMConfigStore:
		return c.mockOf(f.FSM)
	case WrappingFSM:
		return c.mockOf(f.Underlying())
	default:
		c.t.Fatalf("the FSM has the type %T, expected a MockFSM or a WrappingFSM", fsm)
		return nil
	}
}

func contentOf(fsm *MockFSM) string {
	commands := fsm.Logs()
	fsm.Lock()
	defer fsm.Unlock()
	// No method returns the configurations, but fmt prints an unexported field.
	return fmt.Sprintf("%q %v", commands, reflect.ValueOf(fsm).Elem().FieldByName("configurations"))
}
