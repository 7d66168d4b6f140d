package hashicorp

import (
	"slices"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/internal/callback"
)

// Observer replaces raft.Observer, whose channel only hashicorp/raft can reach.
type Observer struct {
	channel           chan raft.Observation
	blocking          bool
	filter            raft.FilterFn
	observed, dropped atomic.Uint64
}

// NewObserver is like raft.NewObserver. The channel receives the observations that
// filter accepts, or all if filter is nil. If the channel is full, they are dropped,
// unless blocking is set. A blocked observer keeps the server from becoming the leader.
// If filter panics, that is logged, and the observation is dropped.
//
// A filter that never returns holds up [Raft.Shutdown].
//
// Observation.Raft is nil. Observation.Data is a raft.RaftState or
// raft.LeaderObservation, and on the leader also a raft.PeerObservation,
// raft.FailedHeartbeatObservation or raft.ResumedHeartbeatObservation.
//
// Changes of other servers are sampled 10 times per election timeout, and a
// failed heartbeat is a lost connection.
func NewObserver(channel chan raft.Observation, blocking bool, filter raft.FilterFn) *Observer {
	return &Observer{channel: channel, blocking: blocking, filter: filter}
}

// GetNumObserved returns the number of observations that were sent.
func (o *Observer) GetNumObserved() uint64 { return o.observed.Load() }

// GetNumDropped returns the number of observations that were dropped.
func (o *Observer) GetNumDropped() uint64 { return o.dropped.Load() }

func (o *Observer) send(data any, stopping <-chan struct{}) {
	observation := raft.Observation{Data: data}
	if o.filter != nil && !o.filter(&observation) || o.channel == nil {
		return
	}
	select {
	case o.channel <- observation:
		o.observed.Add(1)
		return
	default:
	}
	if o.blocking {
		select {
		case o.channel <- observation:
			o.observed.Add(1)
			return
		case <-stopping:
		}
	}
	o.dropped.Add(1)
}

// audience is the observers of a server, and what they have been sent.
type audience struct {
	observers []*Observer
	state     raft.RaftState
	leader    raft.LeaderObservation
	// The others are set only on the leader.
	elected time.Time
	peers   []raft.Server
	failed  map[raft.ServerID]time.Time // when that was last reported
}

// RegisterObserver sends later changes to an observer. If the server is the only
// member and has started less than an election timeout ago, the first observer also
// learns of its election.
func (r *Raft) RegisterObserver(o *Observer) {
	a := <-r.audience
	defer func() { r.audience <- a }()
	if len(a.observers) == 0 && !r.electedEarly() {
		r.changes(a) // these precede the observer
	}
	if !slices.Contains(a.observers, o) {
		a.observers = append(a.observers, o)
	}
}

// electedEarly reports whether hashicorp/raft would not have held its first election
// yet. It waits for a timeout even without other members, so applications register
// their observers after the start. A node that is alone elects itself at once.
func (r *Raft) electedEarly() bool {
	n := r.node.Load()
	return n != nil && len(n.Members()) == 1 && time.Since(n.started) < r.electionTimeout()
}

// DeregisterObserver removes an observer. Its channel receives nothing afterwards.
func (r *Raft) DeregisterObserver(o *Observer) {
	a := <-r.audience
	defer func() { r.audience <- a }()
	a.observers = slices.DeleteFunc(a.observers, func(other *Observer) bool { return other == o })
}

// watch samples the changes that this server does not make itself.
func (r *Raft) watch() {
	for pause(r.running, r.electionTimeout()/10) {
		r.observe()
	}
	r.observe()
}

// observe sends the observers what has changed.
func (r *Raft) observe() {
	a := <-r.audience
	defer func() { r.audience <- a }()
	if len(a.observers) == 0 {
		return
	}
	for _, data := range r.changes(a) {
		for _, o := range a.observers {
			// The filter may panic, and so does a channel that its owner has closed.
			err := callback.Run("observer", func() error {
				o.send(data, r.running.Done())
				return nil
			})
			if r.panics.Note(r.config.Node.Logger, time.Now(), err) {
				o.dropped.Add(1)
			}
		}
	}
}

// changes updates a, and returns the differences.
func (r *Raft) changes(a *audience) (changes []any) {
	if state := r.State(); state != a.state {
		a.state, a.elected, a.peers, a.failed = state, time.Now(), nil, nil
		changes = append(changes, state)
	}
	address, id := r.LeaderWithID()
	if leader := (raft.LeaderObservation{Leader: address, LeaderAddr: address, LeaderID: id}); leader != a.leader {
		a.leader, changes = leader, append(changes, leader)
	}
	if a.state != raft.Leader {
		return changes
	}
	return slices.Concat(changes, r.peerChanges(a), r.heartbeatChanges(a))
}

func (r *Raft) peerChanges(a *audience) (changes []any) {
	peers := slices.DeleteFunc(r.configuration().Servers, func(s raft.Server) bool { return s.ID == r.config.LocalID })
	for _, s := range peers {
		if !hasServer(a.peers, s.ID) {
			changes = append(changes, raft.PeerObservation{Peer: s})
		}
	}
	for _, s := range a.peers {
		if !hasServer(peers, s.ID) {
			changes = append(changes, raft.PeerObservation{Peer: s, Removed: true})
		}
	}
	a.peers = peers
	return changes
}

// heartbeatChanges repeats a failure twice in each election timeout, because
// applications remove a server once its LastContact is old enough.
func (r *Raft) heartbeatChanges(a *audience) (changes []any) {
	n := r.node.Load()
	stats, connected, since := n.host.Peers(), map[raft.ServerID]bool{}, map[raft.ServerID]time.Time{}
	for _, m := range n.Members() {
		id, p := r.server(n, m).ID, stats[m.ID]
		connected[id] = connected[id] || p.Connected
		since[id] = slices.MaxFunc([]time.Time{since[id], p.Since, a.elected}, time.Time.Compare)
	}
	failed := map[raft.ServerID]time.Time{}
	for _, s := range a.peers {
		switch reported, has := a.failed[s.ID]; {
		case connected[s.ID] && has:
			changes = append(changes, raft.ResumedHeartbeatObservation{PeerID: s.ID})
		case connected[s.ID] || since[s.ID].IsZero():
		case time.Since(reported) < r.electionTimeout()/2:
			failed[s.ID] = reported
		default:
			failed[s.ID] = time.Now()
			changes = append(changes, raft.FailedHeartbeatObservation{PeerID: s.ID, LastContact: since[s.ID]})
		}
	}
	a.failed = failed
	return changes
}

func hasServer(servers []raft.Server, id raft.ServerID) bool {
	return slices.ContainsFunc(servers, func(s raft.Server) bool { return s.ID == id })
}
