package mesh

import (
	"math/bits"
	"slices"
)

const (
	// Broadcast refuses at maxBacklog queued broadcasts. At maxQueued, those of
	// other members are delivered but not forwarded.
	maxBacklog = 256
	maxQueued  = 1024
	// In each tick, fanout members get up to burst packets.
	fanout = 3
	burst  = 8
	// windowSize is how many later broadcasts of its origin may overtake one.
	windowSize = 1024
)

// Message is a broadcast of another member.
type Message struct{ From, Payload string }

type outbox struct {
	queue  []queued
	sent   uint64 // the last sequence number of this node
	cursor int    // in members.live
}

type queued struct {
	broadcast
	transmissions int
}

// window recognizes the sequence numbers that were delivered or are too old.
type window struct {
	floor uint64                // all up to this one are too old
	seen  *[windowSize / 8]byte // a ring of bits for the next ones; nil if none is set
}

// add reports whether seq is new.
func (w *window) add(seq uint64) bool {
	if seq <= w.floor {
		return false
	}
	if seq-w.floor > 2*windowSize {
		w.floor, w.seen = seq-windowSize, nil
	}
	if w.seen == nil {
		w.seen = new([windowSize / 8]byte)
	}
	for seq-w.floor > windowSize {
		w.floor++
		w.seen[w.floor%windowSize/8] &^= 1 << (w.floor % 8)
	}
	at, bit := seq%windowSize/8, byte(1)<<(seq%8)
	isNew := w.seen[at]&bit == 0
	w.seen[at] |= bit
	return isNew
}

// Broadcast queues a payload for the other members. It returns false if the queue
// is full.
func (n *Node) Broadcast(payload string) bool {
	o := &n.outbox
	if len(o.queue) >= maxBacklog {
		return false
	}
	o.sent++
	o.queue = append(o.queue, queued{broadcast: broadcast{n.id, o.sent, payload}})
	return true
}

func (n *Node) handleRumors(broadcasts []broadcast) {
	for _, b := range broadcasts {
		origin := n.peers[b.origin]
		if origin == nil || !origin.seen.add(b.seq) {
			continue
		}
		n.effects.Messages = append(n.effects.Messages, Message{origin.Name, b.payload})
		if len(n.outbox.queue) < maxQueued {
			n.outbox.queue = append(n.outbox.queue, queued{broadcast: b})
		}
	}
}

// spread sends the oldest broadcasts to the next members. If each member forwards
// a broadcast to k others, a given member misses it with a probability near e^-k.
func (n *Node) spread() {
	o := &n.outbox
	if len(n.live) == 0 || len(o.queue) == 0 {
		o.queue = nil
		return
	}
	enough := 6 + bits.Len(uint(len(n.live)))
	for range fanout {
		o.cursor = (o.cursor + 1) % len(n.live)
		for rest, i := o.queue, 0; len(rest) > 0 && i < burst; i++ {
			rest = n.sendRumors(n.live[o.cursor], rest)
		}
		o.queue = slices.DeleteFunc(o.queue, func(q queued) bool { return q.transmissions >= enough })
	}
}

// sendRumors sends one packet, and returns the broadcasts that did not fit.
func (n *Node) sendRumors(to *peer, queue []queued) []queued {
	p := &packet{kind: rumors}
	for room := listRoom; len(queue) > 0 && queue[0].maxSize() <= room; queue = queue[1:] {
		room -= queue[0].maxSize()
		queue[0].transmissions++
		p.broadcasts = append(p.broadcasts, queue[0].broadcast)
	}
	n.sendTo(to, p)
	return queue
}
