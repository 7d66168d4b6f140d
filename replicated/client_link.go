package replicated

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/route"
	"github.com/tenet-go/tenet/rsm"
)

// link is one connection.
type link struct {
	*frames
	address    string
	limits     rsm.Limits
	lost       chan struct{}          // closed when the connection is gone
	leader     atomic.Pointer[string] // the address in the last hello
	leaderless atomic.Int64           // how many hellos in a row have named no leader
	heard      atomic.Bool            // a message has arrived since stayInTouch last looked
	reads      atomic.Uint32          // the route.Features of the node
	required   atomic.Uint64          // a version that the log is known to require

	mu      sync.Mutex
	waiting map[machine.RequestID]chan rsm.Outcome
	batches proposal.Table
	leaving bool // it closes when no request waits any more
	paused  bool // the node sends no heartbeats

	// proving has a value while a session is proven, and proven is the session
	// that the cluster behind this connection is known to have.
	proving chan struct{}
	proven  atomic.Uint64
}

func (l *link) alive() bool {
	select {
	case <-l.lost:
		return false
	default:
		return true
	}
}

// wait registers a request, and reports whether that ends a pause.
func (l *link) wait(id machine.RequestID, outcome chan rsm.Outcome) (resumed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting[id] = outcome
	return l.resume()
}

// add is wait for a batch. It fails if the connection is gone, or about to be closed.
func (l *link) add(id machine.RequestID, b *proposal.Batch) (added, resumed bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.leaving || !l.alive() {
		return false, false
	}
	l.batches.Add(id, b)
	return true, l.resume()
}

// lose ends all requests.
func (l *link) lose() {
	l.mu.Lock()
	close(l.lost)
	l.mu.Unlock()
	l.batches.Abandon(l.batches.IDs()...)
}

func (l *link) features() route.Features { return route.Features(l.reads.Load()) }

// idle reports whether no request is pending. mu is held.
func (l *link) idle() bool { return len(l.waiting) == 0 && l.batches.Len() == 0 }

// resume ends a pause, and reports whether there was one. mu is held.
func (l *link) resume() (resumed bool) {
	if resumed, l.paused = l.paused, false; resumed {
		l.heard.Store(false)
		l.extend()
	}
	return resumed
}

// pause stops the node's heartbeats until the next request, unless one is pending.
func (l *link) pause(ctx context.Context) {
	l.mu.Lock()
	begins := !l.paused && l.idle()
	if l.paused = l.paused || begins; l.paused {
		l.heard.Store(true)
		_ = l.conn.SetReadDeadline(time.Time{}) // reading fails too then
	}
	l.mu.Unlock()
	if !begins {
		return
	}
	_, _ = l.write(ctx, pausesHellos) // the reader sees that the connection is gone
	l.mu.Lock()
	overtaken := !l.paused
	l.mu.Unlock()
	if overtaken { // a request may have been sent first, and any message ends the pause
		_, _ = l.write(ctx, readsTimeouts)
	}
}

// read returns the next message. A paused link has no timeout between messages.
func (l *link) read() ([]byte, error) {
	if l.in.Buffered() == 0 {
		l.mu.Lock()
		if l.paused {
			_ = l.conn.SetReadDeadline(time.Time{}) // reading fails too then
		} else {
			l.extend()
		}
		l.mu.Unlock()
		if _, err := l.in.Peek(1); err != nil {
			return nil, err
		}
	}
	return l.frames.read()
}

func (l *link) forget(id machine.RequestID) {
	l.mu.Lock()
	defer l.mu.Unlock()
	delete(l.waiting, id)
	l.end()
}

// await waits for a response. The outcome is Unknown if the connection is lost.
// If ctx ends first, the request has not ended.
func (l *link) await(ctx context.Context, outcome <-chan rsm.Outcome) (o rsm.Outcome, ended bool) {
	select {
	case o = <-sched.Case(l.rt, outcome):
	case <-sched.Case(l.rt, l.lost):
	case <-sched.Wait(l.rt, ctx.Done()):
		return o, false
	}
	return o, true
}

// settle delivers outcomes to a batch, and reports whether that was pending.
func (l *link) settle(id machine.RequestID, outcomes ...rsm.Outcome) bool {
	pending := l.batches.Settle(id, outcomes...)
	l.mu.Lock()
	defer l.mu.Unlock()
	l.end()
	return pending
}

func (l *link) answer(a answer) {
	if a.id == 0 {
		l.reads.Or(uint32(a.feature()))
		return
	}
	if l.settle(a.id, a.outcome) {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if outcome := l.waiting[a.id]; outcome != nil {
		delete(l.waiting, a.id)
		outcome <- a.outcome
	}
}

// leave closes the connection once no request is pending.
func (l *link) leave() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.leaving = true
	l.end()
}

func (l *link) end() {
	if l.leaving && l.idle() {
		l.conn.Close()
	}
}
