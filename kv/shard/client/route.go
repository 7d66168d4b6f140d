package client

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/internal/directory"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// route leads to one shard: to this node's replica if it has one, and otherwise
// to the nodes that do.
type route struct {
	directory.Shard
	store   *Store
	replica *replica
	*progress
	// leader is the last leader that a replica named, or else that replica.
	leader atomic.Uint64
	// copyDue is when calls stop waiting for this node's replica to get the keys of
	// a handoff. It is nil until a call has had to wait.
	copyDue atomic.Pointer[time.Time]

	mu sync.Mutex
	// client is nil while there are no remote writes. users counts those in
	// progress, and used shows whether one began since the last sweep.
	client       *replicated.Client
	users        int
	used, closed bool
	// proxyCalls is nil before the first read through a proxy.
	proxyCalls *rpc.Client
}

// progress is what a process knows about a shard's counters.
type progress struct {
	// era and epoch are the latest that the shard is known to have.
	era, epoch atomic.Uint64
	// advancing has a value while a goroutine advances the era.
	advancing chan struct{}
}

func newProgress() *progress { return &progress{advancing: make(chan struct{}, 1)} }

func (p *progress) note(era, epoch uint64) {
	raise(&p.era, era)
	raise(&p.epoch, epoch)
}

// hear decodes a response.
func (p *progress) hear(result string) (shard.Answer, error) {
	a, err := shard.DecodeAnswer(result)
	if err != nil {
		return a, fmt.Errorf("%w: %w", replicated.ErrUnknown, err)
	}
	p.note(a.Era, a.Epoch)
	return a, nil
}

func (s *Store) newRoute(sh directory.Shard) *route {
	if r := s.replicaOf(sh.Number); r != nil {
		return &route{Shard: sh, store: s, replica: r, progress: r.progress}
	}
	return &route{Shard: sh, store: s, progress: newProgress()}
}

// local returns the replica to use, or nil.
func (r *route) local() *replica {
	if r.replica == nil || r.store.table.Load().Version == 0 {
		return r.replica
	}
	if !r.replica.usable(r.Number) || r.awaitsCopy() {
		return nil
	}
	return r.replica
}

// waitForCopy gives this node's replica one interval to get the keys of a shard that
// has begun to serve. A handoff commits when a majority has them, and the others may
// need much longer. A call that went to such a replica would wait for all that time.
func (r *route) waitForCopy(ctx context.Context) {
	fromHandoff := r.Number >= shard.MaxShards
	if !fromHandoff || r.replica == nil || r.replica.thawed.Load() {
		return
	}
	if !r.store.table.Load().Serves(r.Number) { // the call is part of the copy
		return
	}
	rt := r.store.rt
	due := rt.Now().Add(r.store.interval)
	r.copyDue.CompareAndSwap(nil, &due)
	if r.awaitsCopy() {
		return
	}
	ctx, cancel := rt.WithTimeout(ctx, rt.Until(*r.copyDue.Load()))
	defer cancel()
	_ = r.replica.catchUp(ctx) // if it times out, awaitsCopy says so
}

// awaitsCopy reports whether this node's replica still lacks the keys after waitForCopy.
func (r *route) awaitsCopy() bool {
	due := r.copyDue.Load()
	return due != nil && !r.replica.thawed.Load() && r.store.rt.Until(*due) <= 0
}

// carryOut executes a command, avoiding the log where possible.
func (r *route) carryOut(ctx context.Context, c shard.Command) (shard.Answer, error) {
	r.waitForCopy(ctx)
	if look, ok := c.(shard.Look); ok {
		if err := r.settleRemoteCommits(ctx); err != nil {
			return shard.Answer{}, err
		}
		if peek, worthwhile := look.Peek(); worthwhile {
			a, err := r.carryOut(ctx, peek)
			if a, confirmed := look.Confirm(a); confirmed || err != nil {
				return a, err
			}
		}
	}
	switch c := c.(type) {
	case shard.Question:
		if local := r.local(); local != nil {
			return local.answer(ctx, c)
		}
		return r.ask(ctx, c)
	case shard.Advance:
		return r.advance(ctx, c)
	}
	return r.do(ctx, c)
}

// advance writes to the log only if the shard is not known to have the era.
func (r *route) advance(ctx context.Context, c shard.Advance) (shard.Answer, error) {
	if rt := r.store.rt; r.era.Load() < c.Era {
		select {
		case sched.Slot(rt, r.advancing) <- struct{}{}:
			defer func() { <-sched.Wait(rt, r.advancing) }()
		case <-sched.Wait(rt, ctx.Done()):
			return shard.Answer{}, ctx.Err()
		}
	}
	if era := r.era.Load(); era >= c.Era {
		return shard.Answer{Outcome: shard.Done, Era: era}, nil
	}
	return r.do(ctx, c)
}

// do applies a command, exactly once.
func (r *route) do(ctx context.Context, c shard.Command) (shard.Answer, error) {
	if local := r.local(); local != nil {
		return r.doAt(ctx, local.node, c)
	}
	client, err := r.acquire()
	if err != nil {
		return shard.Answer{}, notApplied(err)
	}
	defer r.release()
	return r.doAt(ctx, client, c)
}

func (r *route) doAt(ctx context.Context, log replicated.BatchDoer, c shard.Command) (shard.Answer, error) {
	ctx = contextFor(ctx, c)
	result, err := propose(ctx, r.store.tap, r.proposerOf(c, log), c)
	if err != nil {
		return shard.Answer{}, err
	}
	return r.hear(result)
}

var buffers = sync.Pool{New: func() any { return new([1024]byte) }}

func encode(c shard.Command) string {
	b := buffers.Get().(*[1024]byte)
	defer buffers.Put(b)
	return string(c.AppendTo(b[:0]))
}

// holders returns the members that have a replica, the last known leader first,
// and those that have been silent or await the copy last.
func (r *route) holders() ([]replicated.Member, error) {
	if proxies := r.store.proxyHolders(); proxies != nil {
		return proxies, nil
	}
	holders := slices.DeleteFunc(r.store.contacts(), func(m replicated.Member) bool { return !r.On(m.ID) || m.Address == "" })
	if len(holders) == 0 {
		return nil, fmt.Errorf("shard %d is on the nodes %v, none of which is a member", r.Number, r.Nodes)
	}
	first := max(0, slices.IndexFunc(holders, func(m replicated.Member) bool { return m.ID == machine.NodeID(r.leader.Load()) }))
	var responsive, silent []replicated.Member
	for _, m := range slices.Concat(holders[first:], holders[:first]) {
		_, isSilent := r.store.silent.Load(m.ID)
		if isSilent || r.awaitsCopy() && m.ID == r.store.node.id {
			silent = append(silent, m)
		} else {
			responsive = append(responsive, m)
		}
	}
	return append(responsive, silent...), nil
}

func (r *route) acquire() (*replicated.Client, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.closed {
		return nil, r.store.closed(replicated.ErrClosed)
	}
	if r.client == nil {
		holders, err := r.holders()
		if err != nil {
			return nil, err
		}
		config := r.store.dial
		config.Group += uint64(r.Number)
		r.client = replicated.NewGuardedClient(private.Key{}, r.store.guard, addressesOf(holders), config)
	}
	r.users, r.used = r.users+1, true
	return r.client, nil
}

func (r *route) release() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.users--
}

// sweep closes the connection if it has been idle since the last sweep. One with a
// commit in doubt stays open, because the next read needs it.
func (r *route) sweep() {
	r.mu.Lock()
	client := r.client
	idle := client != nil && (r.closed || !r.used && r.users == 0 && !client.InDoubt(private.Key{}))
	if r.used = false; idle {
		r.client = nil
	}
	r.mu.Unlock()
	if idle {
		_ = client.Close() // it does not fail
	}
}

// close ends the remote calls, and refuses new ones.
func (r *route) close() {
	r.mu.Lock()
	r.closed = true
	proxyCalls := r.proxyCalls
	r.mu.Unlock()
	if proxyCalls != nil {
		proxyCalls.Close()
	}
	r.sweep()
}

func (r *route) isClosed() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.closed
}

// attempt returns the context of a call to one node, which responds within two
// intervals. Each round in which no node did allows more time, for large responses.
func (s *Store) attempt(ctx context.Context, rounds int) (context.Context, context.CancelFunc) {
	return s.rt.WithTimeout(ctx, s.interval*5/2<<min(rounds, 8))
}

// ask puts a question to the replicas in turn, until one responds.
func (r *route) ask(ctx context.Context, q shard.Question) (shard.Answer, error) {
	s := r.store
	request := r.requestFor(q)
	if len(request) > rpc.MaxRequest {
		return shard.Answer{}, fmt.Errorf("the read set has %d bytes, expected at most %d", len(request), rpc.MaxRequest)
	}
	_, watches := q.(shard.Changes)
	ctx, late := r.newLateAnswers(ctx)
	defer late.stop()
	for retries := 0; ; retries++ {
		t := s.table.Load()
		holders, err := r.holders()
		for _, m := range holders {
			attempt, cancel := s.attempt(ctx, retries)
			began := s.rt.Now()
			var a shard.Answer
			a, err = r.call(attempt, m, request)
			// A stalled node gives up before the attempt times out.
			if err != nil && (attempt.Err() != nil && !watches || ctx.Err() == nil && s.rt.Since(began) > s.interval) {
				s.silent.Store(m.ID, true)
			}
			if cancel(); err == nil {
				s.silent.Delete(m.ID)
				return a, nil
			}
			late.await(ctx, m, err)
			if ctx.Err() != nil || r.isClosed() {
				break
			}
		}
		if r.isClosed() {
			return shard.Answer{}, s.closed(replicated.ErrClosed)
		}
		if stop := s.backOff(ctx, t, retries); stop != nil {
			if a := late.first.Load(); a != nil {
				return *a, nil
			}
			return shard.Answer{}, fmt.Errorf("%w: no replica of shard %d responds: %v", stop, r.Number, err) //nolint:errorlint // only the reason to stop is the cause
		}
	}
}

// requestFor returns the call that puts a question to a node.
func (r *route) requestFor(q shard.Question) []byte {
	if page, recalls := q.(recall); recalls {
		return page.request(r.Number)
	}
	return shard.Request{Shard: r.Number, Command: q}.AppendTo([]byte{callAsk})
}

func (r *route) call(ctx context.Context, m replicated.Member, request []byte) (shard.Answer, error) {
	var response []byte
	var err error
	if m.ID == 0 { // see proxyHolders
		response, err = r.callProxy(ctx, m.Address, request)
	} else {
		response, err = r.store.calls.Call(ctx, m.Address, request)
	}
	if err != nil {
		return shard.Answer{}, err
	}
	return r.decodeResponse(m, response)
}

func (r *route) decodeResponse(m replicated.Member, response []byte) (shard.Answer, error) {
	in := wire.InPlace(response)
	leader, result := in.Uvarint("leader"), in.String("answer")
	if err := in.End(); err != nil {
		return shard.Answer{}, fmt.Errorf("the response of shard %d: %w", r.Number, err)
	}
	r.leader.Store(cmp.Or(leader, uint64(m.ID)))
	return r.hear(result)
}
