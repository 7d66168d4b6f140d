package eventual

import (
	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv/ring"
)

// The first bytes of encodings. Records are stored, so their numbers stay.
const (
	tagUpdate byte = iota + 1
	tagDropped
	tagAdopted
	tagPacket
	tagPut
	tagAck
	tagGet
	tagGot
	tagDigest
	tagRoot
	tagPull
	tagSums
	tagPage
	tagDone
	tagRing
	tagRead
	tagWrite
	tagChange
	tagCancel
	tagCongestion
	tagSalvage
	// These are for a ring with OtherReplicas.
	tagResizedRing
	tagAdoptedResized
)

func appendTime(b []byte, t clock.Timestamp) []byte {
	return wire.AppendUints(b, uint64(t.Wall), uint64(t.Logical))
}

func appendNodes(b []byte, nodes []ring.Node) []byte {
	b = wire.AppendUints(b, uint64(len(nodes)))
	for _, n := range nodes {
		b = wire.AppendString(wire.AppendUints(b, uint64(n.ID)), n.Zone)
	}
	return b
}

func (h Hash) appendTo(b []byte) []byte  { return wire.AppendUints(b, h[0], h[1]) }
func (r Range) appendTo(b []byte) []byte { return wire.AppendUints(b, uint64(r.Depth), r.Prefix) }

func (s Sweep) appendTo(b []byte) []byte {
	return s.Start.AppendTo(s.Promise.AppendTo(wire.AppendUints(b, uint64(s.Partition), uint64(s.Purpose))))
}

// AppendTo appends the canonical encoding to b.
func (s Sum) AppendTo(b []byte) []byte { return s.Seen.appendTo(s.Live.appendTo(b)) }

// AppendTo appends the canonical encoding to b.
func (u Update) AppendTo(b []byte) []byte {
	b = u.Covered.AppendTo(wire.AppendUints(append(b, tagUpdate), uint64(u.Partition), u.Count))
	return wire.AppendBool(wire.AppendList(b, u.Entries), u.Joined)
}

// AppendTo appends the canonical encoding to b.
func (d Dropped) AppendTo(b []byte) []byte {
	return wire.AppendUints(append(b, tagDropped), uint64(d.Partition))
}

// AppendTo appends the canonical encoding to b.
func (a Adopted) AppendTo(b []byte) []byte {
	if a.Ring.OtherReplicas == 0 {
		return wire.AppendUintList(a.Ring.appendTo(append(b, tagAdopted)), a.Waiting)
	}
	b = a.Ring.appendResized(append(b, tagAdoptedResized))
	return wire.AppendUintList(wire.AppendUintList(b, a.Waiting), a.Giving)
}

// AppendTo appends the canonical encoding to b.
func (p Packet) AppendTo(b []byte) []byte {
	return wire.AppendList(wire.AppendUints(append(b, tagPacket), p.Epoch.Version, p.Epoch.Fingerprint), p.Messages)
}

// AppendTo appends the canonical encoding to b.
func (m Put) AppendTo(b []byte) []byte {
	return m.Entry.AppendTo(wire.AppendUints(append(b, tagPut), uint64(m.Request)))
}

// AppendTo appends the canonical encoding to b.
func (m Ack) AppendTo(b []byte) []byte { return wire.AppendUints(append(b, tagAck), uint64(m.Request)) }

// AppendTo appends the canonical encoding to b.
func (m Get) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUints(append(b, tagGet), uint64(m.Request)), m.Key)
}

// AppendTo appends the canonical encoding to b.
func (m Got) AppendTo(b []byte) []byte {
	return m.Entry.AppendTo(wire.AppendUints(append(b, tagGot), uint64(m.Request)))
}

// AppendTo appends the canonical encoding to b.
func (m Digest) AppendTo(b []byte) []byte { return m.Hash.appendTo(append(b, tagDigest)) }

// AppendTo appends the canonical encoding to b.
func (m Root) AppendTo(b []byte) []byte {
	return m.Live.appendTo(m.Covered.AppendTo(wire.AppendUints(append(b, tagRoot), uint64(m.Partition))))
}

// AppendTo appends the canonical encoding to b.
func (m Pull) AppendTo(b []byte) []byte {
	return wire.AppendUints(m.Range.appendTo(m.Sweep.appendTo(append(b, tagPull))), uint64(m.First))
}

// AppendTo appends the canonical encoding to b.
func (m Sums) AppendTo(b []byte) []byte {
	return wire.AppendList(m.Range.appendTo(m.Sweep.appendTo(append(b, tagSums))), m.Children)
}

// AppendTo appends the canonical encoding to b.
func (m Page) AppendTo(b []byte) []byte {
	return wire.AppendList(m.Covered.AppendTo(m.Range.appendTo(m.Sweep.appendTo(append(b, tagPage)))), m.Entries)
}

// AppendTo appends the canonical encoding to b.
func (m Done) AppendTo(b []byte) []byte { return m.Sweep.appendTo(append(b, tagDone)) }

// AppendTo appends the canonical encoding to b.
func (r Ring) AppendTo(b []byte) []byte {
	if r.OtherReplicas == 0 {
		return r.appendTo(append(b, tagRing))
	}
	return r.appendResized(append(b, tagResizedRing))
}

func (r Ring) appendResized(b []byte) []byte {
	return wire.AppendUints(r.appendTo(b), uint64(r.OtherReplicas))
}

func (r Ring) appendTo(b []byte) []byte {
	return appendNodes(appendNodes(wire.AppendUints(b, r.Version, uint64(r.Replicas), uint64(r.Partitions)), r.Nodes), r.Previous)
}

// AppendTo appends the canonical encoding to b.
func (r Read) AppendTo(b []byte) []byte {
	return wire.AppendUintList(wire.AppendString(append(b, tagRead), r.Key), r.Suspects)
}

// AppendTo appends the canonical encoding to b.
func (w Write) AppendTo(b []byte) []byte {
	b = wire.AppendBool(wire.AppendString(wire.AppendString(append(b, tagWrite), w.Key), w.Value), w.Delete)
	return wire.AppendUintList(appendTime(w.Context.AppendTo(b), w.Time), w.Suspects)
}

// AppendTo appends the canonical encoding to b.
func (c Change) AppendTo(b []byte) []byte {
	b = appendNodes(append(b, tagChange), c.Nodes)
	if c.Replicas == 0 { // saved schedules have this form
		return b
	}
	return wire.AppendUints(b, uint64(c.Replicas))
}

// AppendTo appends the canonical encoding to b.
func (Cancel) AppendTo(b []byte) []byte { return append(b, tagCancel) }

// AppendTo appends the canonical encoding to b.
func (a Answer) AppendTo(b []byte) []byte { return a.Entry.AppendTo(wire.AppendBool(b, a.Failed)) }

// AppendTo appends the canonical encoding to b.
func (t PeerTimer) AppendTo(b []byte) []byte { return wire.AppendUints(append(b, 1), uint64(t.Peer)) }

// AppendTo appends the canonical encoding to b.
func (ResendTimer) AppendTo(b []byte) []byte { return append(b, 0) }
