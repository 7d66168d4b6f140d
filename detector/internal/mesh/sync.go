package mesh

import (
	"crypto/sha256"
	"encoding/binary"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/machine"
)

// Anti-entropy: each message of the prober carries a digest of the live members
// and the versions of their metadata. A receiver with another digest pulls the
// buckets that differ, a packet at a time, and greets the members that it lacks.
const (
	maxBuckets = 128
	bucketSize = 8 // members, on average, until maxBuckets is reached
)

type syncState struct {
	buckets [maxBuckets]uint32 // by ID
	digest  uint32             // of all buckets
	// source and after are those of the last pull.
	source, after machine.NodeID
	next          time.Duration // no pull starts earlier
	// listed means that the node has once had the whole list of another member.
	listed bool
}

// toggle adds a member to the digests, or removes it.
func (s *syncState) toggle(id machine.NodeID, version uint64) {
	sum := sha256.Sum256(binary.BigEndian.AppendUint64(append32(make([]byte, 0, 12), id), version))
	hash := binary.BigEndian.Uint32(sum[:])
	s.buckets[id%maxBuckets] ^= hash
	s.digest ^= hash
}

// fold returns the digests of fewer buckets. count divides maxBuckets.
func (s *syncState) fold(count int) []uint32 {
	sums := make([]uint32, count)
	for i, sum := range s.buckets {
		sums[i%count] ^= sum
	}
	return sums
}

func (n *Node) compareDigest(sender *peer, digest uint32) {
	if digest == n.sync.digest {
		n.sync.listed = true
		return
	}
	n.startPull(sender)
}

func (n *Node) startPull(source *peer) {
	if n.now >= n.sync.next && len(n.greetings.waiting) == 0 {
		n.pull(source, 0)
	}
}

func (n *Node) pull(source *peer, after machine.NodeID) {
	count := 1
	for count < maxBuckets && count*bucketSize < len(n.live) {
		count *= 2
	}
	n.sync.source, n.sync.after, n.sync.next = source.id, after, n.now+n.interval
	n.sendTo(source, &packet{kind: pull, after: after, buckets: n.sync.fold(count)})
}

func (n *Node) handlePull(sender *peer, request *packet) {
	own := n.sync.fold(len(request.buckets))
	response, room := &packet{kind: page}, listRoom
	for _, m := range n.prober.Members() {
		bucket := m.ID % machine.NodeID(len(own))
		if m.ID <= request.after || m.Status != detector.Alive || own[bucket] == request.buckets[bucket] {
			continue
		}
		e := entry{n.id, n.version, n.self.Addr}
		if p := n.peers[m.ID]; p != nil {
			e = entry{p.id, p.version, p.Addr}
		}
		if room -= e.maxSize(); room < 0 {
			response.after = response.entries[len(response.entries)-1].id
			break
		}
		response.entries = append(response.entries, e)
	}
	n.sendTo(sender, response)
}

func (n *Node) handlePage(sender *peer, response *packet) {
	if sender.id != n.sync.source {
		return
	}
	for _, e := range response.entries {
		switch p := n.peers[e.id]; {
		case e.id == n.id || e.id == 0:
		case p == nil || p.version < e.version || p.status == detector.Dead:
			n.greet(greeting{id: e.id, addr: e.addr, relay: sender.id})
		}
	}
	switch {
	case response.after == 0:
		n.sync.source, n.sync.listed = 0, true
		n.noteList(sender)
	case response.after > n.sync.after: // not a duplicate
		n.pull(sender, response.after)
	}
}
