package eventual

import (
	"encoding/binary"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/kv/ring"
	"github.com/tenet-go/tenet/machine"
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
)

func appendNumbers(b []byte, numbers ...uint64) []byte {
	for _, n := range numbers {
		b = binary.AppendUvarint(b, n)
	}
	return b
}

func appendString(b []byte, s string) []byte { return append(appendNumbers(b, uint64(len(s))), s...) }

func appendBool(b []byte, is bool) []byte {
	if is {
		return append(b, 1)
	}
	return append(b, 0)
}

func appendTime(b []byte, t clock.Timestamp) []byte {
	return appendNumbers(b, uint64(t.Wall), uint64(t.Logical))
}

func appendList[T machine.Data](b []byte, list []T) []byte {
	b = appendNumbers(b, uint64(len(list)))
	for _, element := range list {
		b = element.AppendTo(b)
	}
	return b
}

func appendIDs[T machine.NodeID | int](b []byte, ids []T) []byte {
	b = appendNumbers(b, uint64(len(ids)))
	for _, id := range ids {
		b = appendNumbers(b, uint64(id))
	}
	return b
}

func appendNodes(b []byte, nodes []ring.Node) []byte {
	b = appendNumbers(b, uint64(len(nodes)))
	for _, n := range nodes {
		b = appendString(appendNumbers(b, uint64(n.ID)), n.Zone)
	}
	return b
}

func (h Hash) appendTo(b []byte) []byte  { return appendNumbers(b, h[0], h[1]) }
func (r Range) appendTo(b []byte) []byte { return appendNumbers(b, uint64(r.Depth), r.Prefix) }

func (s Sweep) appendTo(b []byte) []byte {
	return s.Start.AppendTo(s.Promise.AppendTo(appendNumbers(b, uint64(s.Partition), uint64(s.Purpose))))
}

// AppendTo appends the canonical encoding to b.
func (s Sum) AppendTo(b []byte) []byte { return s.Seen.appendTo(s.Live.appendTo(b)) }

// AppendTo appends the canonical encoding to b.
func (u Update) AppendTo(b []byte) []byte {
	b = u.Covered.AppendTo(appendNumbers(append(b, tagUpdate), uint64(u.Partition), u.Count))
	return appendBool(appendList(b, u.Entries), u.Joined)
}

// AppendTo appends the canonical encoding to b.
func (d Dropped) AppendTo(b []byte) []byte {
	return appendNumbers(append(b, tagDropped), uint64(d.Partition))
}

// AppendTo appends the canonical encoding to b.
func (a Adopted) AppendTo(b []byte) []byte {
	return appendIDs(a.Ring.appendTo(append(b, tagAdopted)), a.Waiting)
}

// AppendTo appends the canonical encoding to b.
func (p Packet) AppendTo(b []byte) []byte {
	return appendList(appendNumbers(append(b, tagPacket), p.Epoch.Version, p.Epoch.Fingerprint), p.Messages)
}

// AppendTo appends the canonical encoding to b.
func (m Put) AppendTo(b []byte) []byte {
	return m.Entry.AppendTo(appendNumbers(append(b, tagPut), uint64(m.Request)))
}

// AppendTo appends the canonical encoding to b.
func (m Ack) AppendTo(b []byte) []byte { return appendNumbers(append(b, tagAck), uint64(m.Request)) }

// AppendTo appends the canonical encoding to b.
func (m Get) AppendTo(b []byte) []byte {
	return appendString(appendNumbers(append(b, tagGet), uint64(m.Request)), m.Key)
}

// AppendTo appends the canonical encoding to b.
func (m Got) AppendTo(b []byte) []byte {
	return m.Entry.AppendTo(appendNumbers(append(b, tagGot), uint64(m.Request)))
}

// AppendTo appends the canonical encoding to b.
func (m Digest) AppendTo(b []byte) []byte { return m.Hash.appendTo(append(b, tagDigest)) }

// AppendTo appends the canonical encoding to b.
func (m Root) AppendTo(b []byte) []byte {
	return m.Live.appendTo(m.Covered.AppendTo(appendNumbers(append(b, tagRoot), uint64(m.Partition))))
}

// AppendTo appends the canonical encoding to b.
func (m Pull) AppendTo(b []byte) []byte {
	return appendNumbers(m.Range.appendTo(m.Sweep.appendTo(append(b, tagPull))), uint64(m.First))
}

// AppendTo appends the canonical encoding to b.
func (m Sums) AppendTo(b []byte) []byte {
	return appendList(m.Range.appendTo(m.Sweep.appendTo(append(b, tagSums))), m.Children)
}

// AppendTo appends the canonical encoding to b.
func (m Page) AppendTo(b []byte) []byte {
	return appendList(m.Covered.AppendTo(m.Range.appendTo(m.Sweep.appendTo(append(b, tagPage)))), m.Entries)
}

// AppendTo appends the canonical encoding to b.
func (m Done) AppendTo(b []byte) []byte { return m.Sweep.appendTo(append(b, tagDone)) }

// AppendTo appends the canonical encoding to b.
func (r Ring) AppendTo(b []byte) []byte { return r.appendTo(append(b, tagRing)) }

func (r Ring) appendTo(b []byte) []byte {
	return appendNodes(appendNodes(appendNumbers(b, r.Version, uint64(r.Replicas), uint64(r.Partitions)), r.Nodes), r.Previous)
}

// AppendTo appends the canonical encoding to b.
func (r Read) AppendTo(b []byte) []byte {
	return appendIDs(appendString(append(b, tagRead), r.Key), r.Suspects)
}

// AppendTo appends the canonical encoding to b.
func (w Write) AppendTo(b []byte) []byte {
	b = appendBool(appendString(appendString(append(b, tagWrite), w.Key), w.Value), w.Delete)
	return appendIDs(appendTime(w.Context.AppendTo(b), w.Time), w.Suspects)
}

// AppendTo appends the canonical encoding to b.
func (c Change) AppendTo(b []byte) []byte { return appendNodes(append(b, tagChange), c.Nodes) }

// AppendTo appends the canonical encoding to b.
func (Cancel) AppendTo(b []byte) []byte { return append(b, tagCancel) }

// AppendTo appends the canonical encoding to b.
func (a Answer) AppendTo(b []byte) []byte { return a.Entry.AppendTo(appendBool(b, a.Failed)) }

// AppendTo appends the canonical encoding to b.
func (t PeerTimer) AppendTo(b []byte) []byte { return appendNumbers(append(b, 1), uint64(t.Peer)) }

// AppendTo appends the canonical encoding to b.
func (ResendTimer) AppendTo(b []byte) []byte { return append(b, 0) }
