package hashicorp

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/ledger"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// ledgerFSM is the state machine of package ledger as a raft.FSM.
type ledgerFSM struct {
	// replica holds it while it is not in use. Unlike a mutex, a channel lets virtual
	// time pass while a goroutine waits.
	replica chan ledger.Replica
}

func (f ledgerFSM) with(use func(ledger.Replica)) {
	r := <-f.replica
	defer func() { f.replica <- r }()
	use(r)
}

type fsmResponse struct {
	index, term uint64
	result      string
}

func (f ledgerFSM) Apply(log *raft.Log) any {
	response := fsmResponse{index: log.Index, term: log.Term}
	f.with(func(r ledger.Replica) { response.result = r.Apply(log.Index, string(log.Data)+string(log.Extensions)) })
	return response
}

func (f ledgerFSM) Snapshot() (view raft.FSMSnapshot, _ error) {
	f.with(func(r ledger.Replica) { view = ledgerView{r.Snapshot()} })
	return view, nil
}

func (f ledgerFSM) Restore(in io.ReadCloser) (err error) {
	f.with(func(r ledger.Replica) { err = r.Restore(in) })
	return errors.Join(err, in.Close())
}

type ledgerView struct{ io.WriterTo }

func (v ledgerView) Release() { _ = v.WriterTo.(io.Closer).Close() }

func (v ledgerView) Persist(out raft.SnapshotSink) error {
	if _, err := v.WriteTo(out); err != nil {
		return errors.Join(err, out.Cancel())
	}
	return out.Close()
}

type batchingFSM struct{ ledgerFSM }

func (f batchingFSM) ApplyBatch(logs []*raft.Log) (responses []any) {
	for _, log := range logs {
		responses = append(responses, f.Apply(log))
	}
	return responses
}

// server is an application in the manner of hraftd and rqlite. It forwards commands
// and membership changes to the leader.
type server struct {
	raft     *Raft
	fsm      ledgerFSM
	process  *service.Process
	listener net.Listener
}

// complaint is the event that a method has broken its contract.
type complaint string

func (s *server) complainf(format string, args ...any) {
	s.process.Report(complaint(fmt.Sprintf(format, args...)))
}

const nameFormat = "server-%d"

func nameOf(id machine.NodeID) raft.ServerID { return raft.ServerID(fmt.Sprintf(nameFormat, id)) }

// numberOf is the inverse of nameOf. It returns 0 for another name.
func numberOf(name raft.ServerID) (id machine.NodeID) {
	_, _ = fmt.Sscanf(string(name), nameFormat, &id)
	return id
}

func serversOf(peers replicated.Peers) (servers []raft.Server) {
	for _, id := range peers.IDs() {
		servers = append(servers, raft.Server{ID: nameOf(id), Address: raft.ServerAddress(peers[id])})
	}
	return servers
}

func configOf(p *service.Process) Config {
	return Config{LocalID: nameOf(p.Config.ID), Servers: serversOf(p.Config.Peers), Node: p.Config}
}

func startServer(p *service.Process) (_ service.Node, err error) {
	s := &server{process: p, fsm: ledgerFSM{make(chan ledger.Replica, 1)}}
	s.fsm.replica <- ledger.NewReplica(p)
	var fsm raft.FSM = s.fsm
	if p.Settings.Bool("batching") {
		fsm = batchingFSM{s.fsm}
	}
	if s.listener, err = p.Config.Network.Listen(apiAddress(s.self().Address)); err != nil {
		return nil, err
	}
	config, notifications := configOf(p), make(chan bool)
	config.NotifyCh, config.ShedLoad, config.NoShutdownOnRemove = notifications, true, p.Settings.Bool("rejoin")
	if p.Settings.Bool("store") {
		config.Snapshots, config.UseSnapshotStore = raft.NewInmemSnapshotStore(), true
	}
	if s.raft, err = NewRaft(config, fsm); err != nil {
		return nil, errors.Join(err, s.listener.Close())
	}
	if err := s.raft.BootstrapCluster(raft.Configuration{Servers: config.Servers}).Error(); err == nil {
		s.complainf("BootstrapCluster succeeds despite Config.Servers")
	}
	go s.serve()
	go s.follow(notifications)
	if p.Settings.Bool("rejoin") {
		go s.rejoin()
	}
	return s, nil
}

func (s *server) self() raft.Server {
	c := s.process.Config
	return raft.Server{ID: nameOf(c.ID), Address: raft.ServerAddress(c.Peers[c.ID])}
}

func (s *server) Done() <-chan struct{}  { return s.raft.running.Done() }
func (s *server) Group(int) ledger.Group { return s }

func (s *server) Err() error {
	if s.raft.running.Err() == nil {
		return nil
	}
	return cmp.Or(s.withNode((*replicated.Node).Err), replicated.ErrClosed)
}

func (s *server) Health(ctx context.Context) error {
	return s.withNode(func(n *replicated.Node) error { return service.LogHealth(ctx, n) })
}

func (s *server) withNode(f func(*replicated.Node) error) error {
	if n := s.raft.Node(); n != nil {
		return f(n)
	}
	return fmt.Errorf("the server waits to be added: %w", replicated.ErrClosed)
}

func (s *server) Shutdown(context.Context) error {
	s.listener.Close()
	err := s.raft.Shutdown().Error()
	if late := s.raft.Barrier(0).Error(); !errors.Is(late, raft.ErrRaftShutdown) || s.raft.State() != raft.Shutdown {
		s.complainf("after Shutdown, the state is %v, and Barrier returns: %v", s.raft.State(), late)
	}
	return err
}

// follow is a slow reader of Config.NotifyCh, whose values must alternate.
func (s *server) follow(notifications <-chan bool) {
	var observed atomic.Int64
	o := NewObserver(nil, false, func(o *raft.Observation) bool {
		if state, ok := o.Data.(raft.RaftState); ok && observed.Swap(int64(state)+1) == int64(state)+1 {
			s.complainf("an observer receives %v twice in a row", state)
		}
		return false
	})
	s.raft.RegisterObserver(o)
	defer s.raft.DeregisterObserver(o)
	for leads := false; ; leads = !leads {
		select {
		case now := <-notifications:
			if now == leads && s.raft.State() != raft.Shutdown {
				s.complainf("NotifyCh receives %t twice in a row", now)
			}
		case <-s.Done():
			return
		}
		time.Sleep(rand.N(20 * time.Millisecond))
	}
}

// await returns the error of a future, or that of ctx.
func await(ctx context.Context, f raft.Future) error {
	result := make(chan error, 1)
	go func() { result <- f.Error() }()
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// timeLeft returns the timeout for a call of Raft.
func timeLeft(ctx context.Context) time.Duration {
	deadline, _ := ctx.Deadline()
	return max(time.Until(deadline), 1)
}

func (s *server) Do(ctx context.Context, command string) (string, error) {
	return s.forward(ctx, apiRequest{Command: command})
}

func (s *server) apply(ctx context.Context, command []byte) (string, error) {
	var f raft.ApplyFuture
	if cut := rand.IntN(2 * len(command)); cut < len(command) {
		f = s.raft.ApplyLog(raft.Log{Data: command[:cut], Extensions: command[cut:]}, timeLeft(ctx))
	} else {
		f = s.raft.Apply(command, timeLeft(ctx))
	}
	switch err := await(ctx, f); {
	case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrEnqueueTimeout):
		return "", outcome.NotApplied(err)
	case err != nil:
		return "", outcome.Unknown(err)
	}
	r := f.Response().(fsmResponse)
	if f.Index() != r.index || s.raft.AppliedIndex() < r.index || s.raft.CommitIndex() < r.index || r.term == 0 {
		s.complainf("the FSM has applied index %d in term %d, but Index is %d, and AppliedIndex %d", r.index, r.term, f.Index(), s.raft.AppliedIndex())
	}
	return r.result, nil
}

// Query reads the server's own FSM, after one of the calls that make that linearizable.
func (s *server) Query(ctx context.Context, query string) (response string, err error) {
	switch {
	case s.raft.State() != raft.Leader:
		err = s.withNode(func(n *replicated.Node) error { return n.Read(ctx, func() {}) })
	case rand.IntN(2) == 0:
		err = await(ctx, s.raft.VerifyLeader())
	default:
		err = await(ctx, s.raft.Barrier(timeLeft(ctx)))
	}
	if err == nil {
		s.fsm.with(func(r ledger.Replica) { response = r.Query(query) })
	}
	return response, err
}

func (s *server) servers() []raft.Server { return s.raft.GetConfiguration().Configuration().Servers }

// change makes voters the members, one server at a time.
func (s *server) change(ctx context.Context, voters []raft.Server) error {
	for _, v := range voters {
		if !hasServer(s.servers(), v.ID) && rand.IntN(2) == 0 {
			if err := s.raft.AddNonvoter(v.ID, v.Address, 0, timeLeft(ctx)).Error(); err != nil {
				return err
			}
		}
		if err := s.raft.AddVoter(v.ID, v.Address, 0, timeLeft(ctx)).Error(); err != nil {
			return err
		}
	}
	for _, old := range s.servers() {
		if hasServer(voters, old.ID) {
			continue
		}
		if err := s.raft.RemoveServer(old.ID, 0, timeLeft(ctx)).Error(); err != nil {
			return err
		}
	}
	return nil
}

func (s *server) demote(ctx context.Context, id raft.ServerID) error {
	return s.raft.DemoteVoter(id, 0, timeLeft(ctx)).Error()
}

// rejoin tells the leader the server's address after a start. Only a member that has
// moved asks to be added, so as not to undo the changes of the operator.
func (s *server) rejoin() {
	if s.insist(apiRequest{Returning: s.self()}) != "" {
		s.insist(apiRequest{Moved: s.self()})
	}
}

// insist retries a request until the leader has executed it.
func (s *server) insist(q apiRequest) string {
	for ; s.Err() == nil; time.Sleep(time.Second) {
		for _, peer := range serversOf(s.process.Config.Peers) {
			ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
			result, err := s.send(ctx, peer.Address, q)
			if cancel(); err == nil {
				return result
			}
		}
	}
	return ""
}

func (s *server) hasMoved(returning raft.Server) bool {
	return slices.ContainsFunc(s.servers(), func(old raft.Server) bool { return old.ID == returning.ID && old.Address != returning.Address })
}

// readmit is a join handler: it removes a server that has moved, and adds it again.
func (s *server) readmit(ctx context.Context, returning raft.Server) error {
	if s.hasMoved(returning) {
		if err := s.raft.RemoveServer(returning.ID, 0, timeLeft(ctx)).Error(); err != nil {
			return err
		}
	}
	return s.raft.AddVoter(returning.ID, returning.Address, 0, timeLeft(ctx)).Error()
}
