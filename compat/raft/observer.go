package raft

import (
	"slices"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/compat/raft/internal/node"
)

// Observation is an event of a server.
type Observation struct {
	// Raft is the server.
	Raft *Raft
	// Data is a [RaftState], [LeaderObservation], [PeerObservation],
	// [FailedHeartbeatObservation], [ResumedHeartbeatObservation],
	// [RequestVoteRequest] or [RequestPreVoteRequest].
	Data any
}

// FilterFn reports whether an observer gets an observation.
type FilterFn func(o *Observation) bool

// Observer sends observations to a channel.
type Observer struct {
	channel  chan Observation
	blocking bool
	filter   FilterFn

	observed, dropped atomic.Uint64
}

// NewObserver returns an observer for [Raft.RegisterObserver]. The filter may be
// nil. If the channel is full, a blocking observer waits, and any other drops the
// observation. The server stalls while 1,024 observations wait. A failed heartbeat
// is not reported while the previous one of that peer still waits.
func NewObserver(channel chan Observation, blocking bool, filter FilterFn) *Observer {
	return &Observer{channel: channel, blocking: blocking, filter: filter}
}

// GetNumObserved returns how many observations the channel has got.
func (o *Observer) GetNumObserved() uint64 { return o.observed.Load() }

// GetNumDropped returns how many observations have found the channel full.
func (o *Observer) GetNumDropped() uint64 { return o.dropped.Load() }

// RegisterObserver gives an observer the events of this server from now on.
func (r *Raft) RegisterObserver(observer *Observer) {
	n := r.notifier
	n.mu.Lock()
	defer n.mu.Unlock()
	if !slices.Contains(n.observers, observer) {
		n.observers = append(n.observers, observer)
	}
}

// DeregisterObserver removes an observer. Once it has returned, the observer's
// channel may be closed.
func (r *Raft) DeregisterObserver(observer *Observer) {
	n := r.notifier
	n.mu.Lock()
	defer n.mu.Unlock()
	n.observers = slices.DeleteFunc(n.observers, func(o *Observer) bool { return o == observer })
}

// LeaderCh returns a channel that gets true when this server gains leadership, and
// false when it loses it. It holds only the newest value, so two values of true in a
// row mean that leadership was lost in between.
func (r *Raft) LeaderCh() <-chan bool { return r.notifier.leaderCh }

// maxObservations is how many observations may wait for slow receivers.
const maxObservations = 1024

// notifier delivers events on its own goroutine, so that receivers may call Raft.
type notifier struct {
	raft     *Raft
	events   chan any
	leaderCh chan bool
	notifyCh chan<- bool
	// failing has the ID of each peer for which a FailedHeartbeatObservation waits.
	failing sync.Map

	// mu is held for reading during a delivery.
	mu        sync.RWMutex
	observers []*Observer
}

func newNotifier(r *Raft, notifyCh chan<- bool) *notifier {
	return &notifier{raft: r, events: make(chan any, maxObservations), leaderCh: make(chan bool, 1), notifyCh: notifyCh}
}

// post runs on the loop.
func (n *notifier) post(data any) {
	if leading, ok := data.(node.Leading); ok {
		// Only the loop sends, so there is room after the old value is gone.
		select {
		case <-n.leaderCh:
		default:
		}
		n.leaderCh <- bool(leading)
	}
	// These repeat with each heartbeat. They would fill the queue of a slow receiver,
	// and stall the loop, for which that receiver may be waiting.
	if failed, ok := data.(FailedHeartbeatObservation); ok {
		if _, waits := n.failing.LoadOrStore(failed.PeerID, nil); waits {
			return
		}
	}
	if resumed, ok := data.(ResumedHeartbeatObservation); ok {
		n.failing.Delete(resumed.PeerID) // a later failure is news
	}
	n.events <- data
}

func (n *notifier) close() { close(n.events) }

func (n *notifier) run() {
	for data := range n.events {
		if failed, ok := data.(FailedHeartbeatObservation); ok {
			n.failing.Delete(failed.PeerID)
		}
		leading, ok := data.(node.Leading)
		switch {
		case !ok:
			n.deliver(data)
		case n.notifyCh != nil:
			sendUntil(n.notifyCh, bool(leading), n.raft.pump.Stopping())
		}
	}
}

func (n *notifier) deliver(data any) {
	n.mu.RLock()
	defer n.mu.RUnlock()
	for _, o := range n.observers {
		observation := Observation{Raft: n.raft, Data: data}
		if o.filter != nil && !o.filter(&observation) || o.channel == nil {
			continue
		}
		sent := trySend(o.channel, observation)
		if !sent && o.blocking {
			sent = sendUntil(o.channel, observation, n.raft.pump.Stopping())
		}
		if sent {
			o.observed.Add(1)
		} else {
			o.dropped.Add(1)
		}
	}
}

func trySend[T any](channel chan<- T, value T) bool {
	select {
	case channel <- value:
		return true
	default:
		return false
	}
}

// sendUntil waits for room until stop is closed. After that it still sends if there
// is room, so that receivers learn of the shutdown.
func sendUntil[T any](channel chan<- T, value T, stop <-chan struct{}) bool {
	select {
	case channel <- value:
		return true
	case <-stop:
		return trySend(channel, value)
	}
}
