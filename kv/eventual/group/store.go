package group

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/admission"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/syncmap"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// Store is one node of an eventually consistent store. It accepts requests for
// any key and is safe for concurrent use.
type Store struct {
	rt       *sched.Scheduler
	id       machine.NodeID
	number   uint64 // of the group
	host     *host.Host
	group    *host.Group
	protocol *eventual.Protocol
	config   eventual.Config
	timeout  time.Duration
	logger   *slog.Logger
	// contexts must not be called before the node has its cluster.
	contexts func() contexts
	runner   *host.Runner
	peers    peers
	sizes    *sizes
	expiries expiries
	unread   sync.Once     // logs a note that cannot be read
	stopped  chan struct{} // closed when run has returned

	// joined is the last ring in which the node has had all its partitions, and the
	// batch that makes that durable. Only the group's goroutine uses it.
	joined struct {
		epoch eventual.Epoch
		batch machine.Seq
	}

	started time.Time
	stall   stall
	// approver is nil in a store that decides by itself when to salvage.
	approver atomic.Pointer[approver]
	// expectsReturns is set by ExpectReturns.
	expectsReturns atomic.Bool
	// wantedReplicas is Config.Replicas, which may be 0.
	wantedReplicas int
	// custody is nil unless the store was started by StartInCluster.
	custody *custody
	// lost has a []int of the partitions that were salvaged without any previous owner.
	lost atomic.Value

	// stopping rejects calls during Shutdown, and writers counts the writes in flight.
	stopping atomic.Bool
	writers  atomic.Int64

	writes admission.Writes
	// queued maps keys to their *queuedWrite.
	queued  syncmap.Map
	running runningWrites
	// stuck is set from a timeout of an admitted write until the next success.
	stuck atomic.Bool
	// joins is that of the node's last heartbeat.
	joins atomic.Bool

	// outvoted has an error while a majority of the ring has other quorums.
	outvoted atomic.Pointer[error]

	timing sync.Mutex
	clock  *clock.Hybrid
}

var _ kv.Weak = (*Store)(nil)

// Read returns the values of a key from a read quorum, and the context that a
// write needs to replace them. Every error matches rsm.ErrNotApplied.
func (s *Store) Read(ctx context.Context, key string) (kv.Siblings, error) {
	return s.siblings(ctx, key, s.config.Sloppy)
}

// StrictRead is like Read, but asks only the key's owners even with Config.Sloppy.
func (s *Store) StrictRead(ctx context.Context, key string) (kv.Siblings, error) {
	return s.siblings(ctx, key, false)
}

func (s *Store) siblings(ctx context.Context, key string, sloppy bool) (kv.Siblings, error) {
	e, err := s.read(ctx, key, sloppy)
	if err != nil {
		return kv.Siblings{}, fmt.Errorf("eventual: read %.64q: %w", key, err)
	}
	found := kv.Siblings{Context: s.contexts().encode(key, e.Seen)}
	for _, sibling := range e.Siblings {
		found.Values = append(found.Values, sibling.Value)
	}
	return found, nil
}

// read tries again whenever the ring or the suspects change.
func (s *Store) read(ctx context.Context, key string, sloppy bool) (eventual.Entry, error) {
	ctx, err := s.enter(ctx)
	if err != nil {
		return eventual.Entry{}, err
	}
	defer s.runner.Leave()
	return s.readEntered(ctx, key, sloppy)
}

// readEntered is read within a call that the runner counts.
func (s *Store) readEntered(ctx context.Context, key string, sloppy bool) (eventual.Entry, error) {
	deadline := s.rt.Now().Add(s.timeout)
	for {
		v := s.peers.view.Load()
		op := eventual.Read{Key: key, Suspects: v.suspects}
		if s.config.Sloppy && !sloppy {
			op.Suspects = nil // so that no other node stands in for an owner
		}
		q, err := s.local(op, deadline.Add(s.allowance(v, key, "", s.quorums().Read)))
		if err != nil {
			return eventual.Entry{}, err
		}
		q.ReadOnly, q.Interrupt = true, v.outdated
		result, err := s.runner.Do(ctx, q)
		answer, _ := result.(eventual.Answer)
		if again := answer.Failed || errors.Is(err, host.ErrInterrupted) && ctx.Err() == nil; !again {
			s.observe(answer.Entry)
			return answer.Entry, err
		}
	}
}

// observe makes later writes at this node come after the siblings of an entry.
func (s *Store) observe(e eventual.Entry) {
	if len(e.Siblings) == 0 {
		return
	}
	s.timing.Lock()
	defer s.timing.Unlock()
	if latest := e.Siblings[len(e.Siblings)-1].Time; latest.Compare(s.clock.Last()) > 0 {
		// A clock that is far ahead does not pull this one forward. Its value is
		// read all the same.
		_, _ = s.clock.Receive(latest, s.rt.Now())
	}
}

func (s *Store) now() clock.Timestamp {
	s.timing.Lock()
	defer s.timing.Unlock()
	return s.clock.Now(s.rt.Now())
}

// Write replaces values of a key and returns once the write is durable on a
// write quorum. Every error matches rsm.ErrNotApplied or rsm.ErrUnknown. After
// ErrUnknown, the write may take effect at any later time. A write that would queue
// too long for its deadline fails with tenet.ErrOverloaded.
func (s *Store) Write(ctx context.Context, w kv.Write) error {
	if err := s.write(ctx, w); err != nil {
		return fmt.Errorf("eventual: write %.64q: %w", w.Key, err)
	}
	return nil
}

func (s *Store) write(ctx context.Context, w kv.Write) (err error) {
	if w.Delete {
		w.Value = ""
	}
	if err := eventual.CheckSize(w.Key, w.Value); err != nil {
		return outcome.NotApplied(err)
	}
	s.writers.Add(1) // first, so that Shutdown sees the write or the write sees Shutdown
	defer s.writers.Add(-1)
	if ctx, err = s.enter(ctx); err != nil {
		return err
	}
	defer s.runner.Leave()
	if w.Blind {
		return s.combine(ctx, w)
	}
	return s.admitAndWrite(ctx, w, func() {})
}

// admitAndWrite calls dequeued when the write is admitted or rejected, before it reads.
func (s *Store) admitAndWrite(ctx context.Context, w kv.Write, dequeued func()) (err error) {
	op := eventual.Write{Key: w.Key, Value: w.Value, Delete: w.Delete}
	leave, err := s.admit(ctx, op)
	dequeued()
	if err != nil {
		return err
	}
	defer func() { leave(err) }()
	if w.Blind {
		found, err := s.readEntered(ctx, w.Key, s.config.Sloppy)
		if err != nil {
			return err
		}
		op.Context = found.Seen
	} else if op.Context, err = s.contexts().decode(w.Key, w.Context); err != nil {
		return outcome.NotApplied(err)
	}
	deadline := s.rt.Now().Add(s.timeout)
	v, err := s.writable(ctx, deadline, w.Key)
	if err != nil {
		return outcome.NotApplied(err)
	}
	op.Time, op.Suspects = s.now(), v.suspects
	deadline = deadline.Add(s.allowance(v, op.Key, op.Value, s.quorums().Write))
	var q host.Request
	if to := s.coordinator(v, w.Key); to != s.id {
		// A forwarded write is never sent again: it could be made twice.
		q = host.Request{Deadline: deadline, Send: func(id machine.RequestID) { s.forward(to, forward{id, op}) }}
	} else if q, err = s.local(op, deadline); err != nil {
		return err
	}
	return failure(s.runner.Do(ctx, q))
}

// writable waits until enough nodes are trusted for a write quorum. A write that
// fails here has no effect, which is better than an unknown one.
func (s *Store) writable(ctx context.Context, deadline time.Time, key string) (*view, error) {
	for {
		if err := s.group.Err(); err != nil {
			return nil, err
		}
		v := s.peers.view.Load()
		p := v.placement.Partition(key)
		trusted := v.trusted(v.placement.Owners(p))
		if s.config.Sloppy {
			if trusted += v.trusted(v.placement.Fallbacks(p)); !v.ring.Has(s.id) {
				trusted++
			}
		}
		if trusted >= s.quorums().Write {
			return v, nil
		}
		select {
		case <-sched.Case(s.rt, v.outdated):
		case <-sched.Case(s.rt, s.group.Stopped()):
			return nil, s.group.Err()
		case <-sched.Case(s.rt, ctx.Done()):
			return nil, outcome.ContextErr(ctx)
		case <-sched.Wait(s.rt, s.rt.After(s.rt.Until(deadline))):
			return nil, fmt.Errorf("%w: the nodes %v are suspected, which leaves %d for a write quorum of %d", ErrUnavailable, v.suspects, trusted, s.quorums().Write)
		}
	}
}

// coordinator returns the node that makes a write for this one: an owner if one is
// trusted, since any other node would have to hand the write over later. An
// owner with other quorums would refuse the write, or apply its own quorum.
func (s *Store) coordinator(v *view, key string) machine.NodeID {
	owners := v.placement.Owners(v.placement.Partition(key))
	if slices.Contains(owners, s.id) {
		return s.id
	}
	for _, id := range owners {
		if !slices.Contains(v.suspects, id) && s.host.Outvoted(s.number, []machine.NodeID{id}) == nil {
			return id
		}
	}
	return s.id
}

// coordinate makes a write that another node has forwarded.
func (s *Store) coordinate(from machine.NodeID, f forward) {
	v := s.peers.view.Load()
	f.write.Suspects = v.suspects
	respond := func(result machine.Result, err error) { s.group.Tell(from, writtenOf(f.id, failure(result, err))) }
	if s.stopping.Load() {
		respond(nil, outcome.NotApplied(host.ErrClosed))
		return
	}
	q, err := s.local(f.write, s.rt.Now().Add(s.timeout+s.allowance(v, f.write.Key, f.write.Value, s.quorums().Write)))
	if err == nil {
		q.Done = respond
		_, err = s.runner.Start(q)
	}
	if err != nil {
		respond(nil, err)
	}
}

// Close stops the store. Its data stays on the host.
func (s *Store) Close() {
	s.group.Close()
	<-sched.Wait(s.rt, s.stopped)
}
