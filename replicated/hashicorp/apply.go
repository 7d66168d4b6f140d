package hashicorp

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/replicated"
)

// Package replicated does not order concurrent commands, but Apply must. So the
// leader has one log entry in flight at a time, which holds all waiting calls.
const (
	// maxBatch limits the calls in one entry, and the calls that wait for the
	// next entry.
	maxBatch = 1024
	// batchBytes is the size at which an entry takes no further call.
	batchBytes = 1 << 20
	// MaxCommand is the maximum size of a command's data and extensions.
	MaxCommand = replicated.MaxCommand - 2*batchBytes
)

// applyFuture is a call of Apply or Barrier.
type applyFuture struct {
	future
	log      raft.Log
	response any
	term     *term
	stopped  <-chan struct{}
}

func (f *applyFuture) Index() uint64 { return f.log.Index }
func (f *applyFuture) Response() any { return f.response }

func (f *applyFuture) Error() error {
	select {
	case <-f.done:
	case <-f.stopped:
	}
	select {
	case <-f.done:
		return f.err
	default: // it is still in the queue
		return raft.ErrRaftShutdown
	}
}

func (f *applyFuture) finish(err error) *applyFuture {
	f.err = err
	close(f.done)
	return f
}

// Apply replicates a command. When the future succeeds, this server's FSM has
// applied the command, and Response is what the FSM returned. Calls that do not
// wait for their futures are applied in the order of the calls. Do not modify
// cmd until the future has completed.
//
// After raft.ErrNotLeader or raft.ErrEnqueueTimeout the command has no effect.
// After raft.ErrLeadershipLost or raft.ErrRaftShutdown it is applied at most
// once. A positive timeout limits only the wait for room in the queue. See also
// Config.ShedLoad.
//
// Index, Term, Extensions and AppendedAt of the raft.Log are the same on all
// servers.
func (r *Raft) Apply(cmd []byte, timeout time.Duration) raft.ApplyFuture {
	return r.ApplyLog(raft.Log{Data: cmd}, timeout)
}

// ApplyLog is like Apply, for the Data and Extensions of log.
func (r *Raft) ApplyLog(log raft.Log, timeout time.Duration) raft.ApplyFuture {
	return r.enqueue(raft.Log{Type: raft.LogCommand, Data: log.Data, Extensions: log.Extensions}, timeout)
}

// Barrier completes when this server's FSM has applied all earlier commands.
// Errors and timeout are as for Apply.
func (r *Raft) Barrier(timeout time.Duration) raft.Future {
	return r.enqueue(raft.Log{Type: raft.LogBarrier}, timeout)
}

func (r *Raft) enqueue(log raft.Log, timeout time.Duration) *applyFuture {
	t, err := r.leading()
	f := &applyFuture{future: future{done: make(chan struct{})}, log: log, term: t, stopped: r.stopped}
	if size := len(log.Data) + len(log.Extensions); size > MaxCommand {
		err = fmt.Errorf("hashicorp: the command has %d bytes, expected at most %d", size, MaxCommand)
	}
	if err == nil {
		err = r.queue.enter(r.running, f, timeout)
	}
	if err != nil {
		return f.finish(err)
	}
	return f
}

// proposal is the entry in flight. Responses reach their futures through it, and
// not as results of package replicated, which must be the same on all nodes.
type proposal struct {
	id    uint64
	calls []*applyFuture
}

// propose is the goroutine that empties the queue.
func (r *Raft) propose() {
	var next *applyFuture
	for {
		if next == nil {
			select {
			case next = <-r.queue.calls:
			case <-r.running.Done():
				return
			}
		}
		t, p := next.term, &proposal{id: rand.Uint64() | 1}
		entry := newHeader(p.id, t.Number(), time.Now())
		for next != nil && next.term == t && len(p.calls) < maxBatch && len(entry) < batchBytes {
			if p.calls = append(p.calls, next); next.log.Type == raft.LogCommand {
				entry = appendItem(entry, itemCommand, next.log.Data, next.log.Extensions)
			}
			select {
			case next = <-r.queue.calls:
			default:
				next = nil
			}
		}
		r.queue.advance(0) // the channel has room again
		r.machine.proposal.Store(p)
		begun := time.Now()
		_, err := t.Do(t.ctx, string(entry))
		t.node.host.Observe(begun, false, err)
		r.queue.advance(len(p.calls))
		if r.machine.proposal.Swap(nil) == nil {
			continue // the state machine has completed the futures
		}
		failure := r.lost()
		if errors.Is(err, replicated.ErrNotApplied) && r.State() != raft.Shutdown {
			failure = raft.ErrNotLeader
		}
		for _, f := range p.calls {
			f.finish(failure)
		}
	}
}

// complete delivers the responses to the commands, the first of which has index.
func (p *proposal) complete(index uint64, responses []any) {
	for _, f := range p.calls {
		if f.log.Type == raft.LogCommand {
			f.log.Index, f.response = index, responses[0]
			index, responses = index+1, responses[1:]
		}
		f.finish(nil)
	}
}
