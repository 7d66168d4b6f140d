package group

import (
	"maps"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/deadline"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// The core knows no clocks, so the remaining time of a read travels in a note ahead of its
// request. That note is a [written] with the ID 0, which no request has. Its text has
// pairs of a request ID and microseconds.
//
// To the core, a message that expires is lost. A read that still waits retries.

// expiryGrace is how long an expiry is kept after it has passed, for a response that waits
// for the disk.
const expiryGrace = 10 * time.Second

// peerRequest identifies a request of another node.
type peerRequest struct {
	from machine.NodeID
	id   machine.RequestID
}

// expiries has those of the peers' requests that have no response yet, up to maxPending.
// The response to any other request does not expire.
type expiries struct {
	mu sync.Mutex
	at map[peerRequest]time.Time
}

// add records the remaining times in the text of a note.
func (e *expiries) add(now time.Time, from machine.NodeID, text string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.at == nil {
		e.at = map[peerRequest]time.Time{}
	}
	r := reader{wire.OfString(text)}
	for r.More() && len(e.at) < maxPending {
		id := r.id()
		remaining := deadline.Microseconds(r.Uvarint("the remaining time"))
		if r.Failed() {
			return
		}
		e.at[peerRequest{from, id}] = deadline.Expiry(now, remaining)
	}
}

// take returns and forgets the expiry of a request. It is zero if there is none.
func (e *expiries) take(from machine.NodeID, id machine.RequestID) time.Time {
	e.mu.Lock()
	defer e.mu.Unlock()
	at := e.at[peerRequest{from, id}]
	delete(e.at, peerRequest{from, id})
	return at
}

// sweep forgets the requests that were lost or refused.
func (e *expiries) sweep(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.at, func(_ peerRequest, at time.Time) bool { return now.Sub(at) > expiryGrace })
}

// deadlineOf returns until when a request of this node waits, or zero for no limit.
func (s *Store) deadlineOf(id machine.RequestID) time.Time {
	q, pending := s.runner.Pending(private.Key{}, id)
	if !pending {
		return s.rt.Now()
	}
	return q.Deadline
}

// announce sends the remaining times of requests that are about to be sent to a peer.
func (s *Store) announce(to machine.NodeID, ids ...machine.RequestID) {
	var text []byte
	now := s.rt.Now()
	for _, id := range ids {
		remaining := deadline.Remaining(now, s.deadlineOf(id))
		text = wire.AppendUints(text, uint64(id), uint64(remaining.Microseconds()))
	}
	s.group.Tell(to, written{text: string(text)})
}

// forward sends a write to an owner, unless its caller leaves before it has begun.
func (s *Store) forward(to machine.NodeID, f forward) {
	s.group.Tell(to, deadline.Expiring{Data: f, At: s.deadlineOf(f.id)})
}

// Outgoing is called by the host with each message of the machine.
func (a application) Outgoing(to machine.NodeID, m machine.Message) machine.Message {
	packet, ok := m.(eventual.Packet)
	if !ok {
		return m
	}
	var reads []machine.RequestID
	for _, m := range packet.Messages {
		if get, ok := m.(eventual.Get); ok {
			reads = append(reads, get.Request)
		}
	}
	if len(reads) > 0 {
		a.announce(to, reads...)
	}
	if expiring, ok := a.expiring(to, packet); ok {
		return expiring
	}
	return m
}

// Incoming is called by the host with each message for the machine.
func (a application) Incoming(from machine.NodeID, m machine.Message) (received, response machine.Message) {
	if packet, ok := m.(eventual.Packet); ok && a.custody != nil {
		return a.screen(from, packet), nil
	}
	return m, nil
}

// expiring reports whether some messages of a packet can expire. They do so together, when
// the last of their callers has left. The other messages are then sent without them.
func (s *Store) expiring(to machine.NodeID, packet eventual.Packet) (_ deadline.Expiring, ok bool) {
	var latest time.Time
	var lasting []eventual.Message // it is not filled before a message can expire
	for i, m := range packet.Messages {
		at := s.expiryOf(to, m)
		switch {
		case at.IsZero() && ok:
			lasting = append(lasting, m)
		case !at.IsZero() && !ok:
			ok = true
			lasting = append(lasting, packet.Messages[:i]...)
		}
		if at.After(latest) {
			latest = at
		}
	}
	if !ok {
		return deadline.Expiring{}, false
	}
	e := deadline.Expiring{Data: packet, At: latest}
	if len(lasting) > 0 {
		e.Instead = eventual.Packet{Epoch: packet.Epoch, Messages: lasting}
	}
	return e, true
}

// expiryOf returns when a message is of no more use, or zero. The copy that a read repairs
// an owner with ends with that read. The copy of a write never expires: it is live data.
func (s *Store) expiryOf(to machine.NodeID, m eventual.Message) time.Time {
	switch m := m.(type) {
	case eventual.Got:
		at := s.expiries.take(to, m.Request)
		if valueBytes(m.Entry) > deadline.SmallResponse {
			return at
		}
	case eventual.Put:
		if valueBytes(m.Entry) <= deadline.SmallResponse {
			break
		}
		if q, pending := s.runner.Pending(private.Key{}, m.Request); pending && q.ReadOnly {
			return q.Deadline
		}
	}
	return time.Time{}
}
