// Package route sends a node's batches to the leader, and ends those whose responses
// will not arrive.
package route

import (
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
)

var markProbe = sched.NewMark("replicated: a forwarded command is probed")

// Config connects a Router to its node. The functions must not block.
type Config struct {
	Self machine.NodeID
	IDs  *proposal.IDs
	// Admit takes a batch while this node leads.
	Admit func(*proposal.Batch)
	// Forward sends a batch to another node.
	Forward func(to machine.NodeID, id machine.RequestID, b *proposal.Batch)
	// Wake is called for each batch, so that an idle node resumes its calls of Observe.
	Wake func()
	// ProbeAfter is how long a forwarded batch waits before it is first probed.
	ProbeAfter time.Duration
	// Patience is how long forwarded batches wait for a lost leader to come back.
	Patience time.Duration
}

// Router has no goroutine: Observe drives it. It is safe for concurrent use.
type Router struct {
	rt      *sched.Scheduler
	config  Config
	pending proposal.Table

	mu     sync.Mutex
	leader machine.NodeID // 0 if it is not known
	term   uint64
	// forwarded has the batches in pending that went to another node.
	forwarded map[machine.RequestID]*probing
	// absence is nil unless the forwarded batches wait for a lost leader.
	absence *absence
}

// New returns a Router that knows no leader.
func New(rt *sched.Scheduler, c Config) *Router {
	return &Router{rt: rt, config: c, forwarded: map[machine.RequestID]*probing{}}
}

// Send passes a batch to the leader, or refuses it if there is none.
func (r *Router) Send(b *proposal.Batch) {
	id := r.config.IDs.Next()
	switch leader := r.add(id, b); leader {
	case 0:
		b.Refuse()
		return
	case r.config.Self:
		r.config.Admit(b)
	default:
		r.config.Forward(leader, id, b)
	}
	r.config.Wake()
}

// add records a batch, and returns where it goes, or 0.
func (r *Router) add(id machine.RequestID, b *proposal.Batch) machine.NodeID {
	r.mu.Lock()
	defer r.mu.Unlock()
	forwards := r.leader != r.config.Self
	if r.leader == 0 || b.Term != nil && (forwards || *b.Term != r.term) {
		return 0
	}
	r.pending.Add(id, b)
	if forwards {
		r.forwarded[id] = newProbing(r.rt.Now(), r.config.ProbeAfter)
	}
	return r.leader
}

// Answer takes the leader's response, which has at least one outcome.
func (r *Router) Answer(id machine.RequestID, outcomes ...rsm.Outcome) {
	offset := id % proposal.IDStride
	if offset != probeOffset {
		r.pending.Settle(id, outcomes...)
	} else if outcomes[0].Kind != rsm.NotApplied { // a rejection may overtake earlier responses
		r.pending.Abandon(id)
	}
	if r.pending.Find(id) == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		delete(r.forwarded, id-offset)
	}
}

// Observe takes the leader, which is 0 if there is none. It must be called for each
// change, and regularly while batches are pending.
func (r *Router) Observe(leader machine.NodeID, term uint64) {
	var lost []machine.RequestID
	r.mu.Lock()
	if leader != r.leader {
		lost = r.changeLeader(leader)
	}
	r.leader, r.term = leader, term
	due := r.due()
	r.mu.Unlock()
	r.pending.Abandon(lost...)
	for _, id := range due {
		r.rt.Reach(markProbe)
		r.config.Forward(leader, id+probeOffset, probe)
	}
}

// Stop ends the batches of a node that has stopped, and refuses further ones.
func (r *Router) Stop() {
	r.mu.Lock()
	r.leader = 0
	lost := r.giveUp()
	r.mu.Unlock()
	r.pending.Abandon(lost...)
}

// due returns the batches that need a probe. mu is held.
func (r *Router) due() (ids []machine.RequestID) {
	if r.leader == 0 {
		return nil
	}
	for _, id := range r.pending.IDs() {
		if p := r.forwarded[id]; p != nil && p.next(r.rt.Now()) {
			ids = append(ids, id)
		}
	}
	return ids
}

// Pending returns the number of batches in flight.
func (r *Router) Pending() int { return r.pending.Len() }

// Track tells a simulation what an idle Router must have given back.
func (r *Router) Track(stopped <-chan struct{}) {
	r.rt.Track("batches that wait for the leader", stopped, func() int { return max(r.Pending(), len(r.forwarded)) })
}
