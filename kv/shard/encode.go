package shard

import (
	"encoding/binary"
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
)

// The first byte of each command. Then come its fields in their order.
const (
	tagOpen byte = iota + 1
	tagLook
	tagRecall
	tagAdvance
	tagClaim
	tagWait
	tagRenew
	tagRelease
	tagPrepare
	tagCommit
	tagDeliver
	tagMaintain
	tagCreate
	tagLoad
	tagThaw
	tagFreeze
	tagResume
	tagRetire
	tagDrop
	tagChanges
	tagTick
	tagPeek
	tagBatch
	tagSync
)

// AppendTo implements Command.
func (c Open) AppendTo(b []byte) []byte {
	b = wire.AppendStrings(append(b, tagOpen), c.Splits)
	return wire.AppendUint(b, c.Shard)
}

// AppendTo implements Command.
func (c Look) AppendTo(b []byte) []byte {
	var t kv.Txn
	if c.Get != (kv.Op{}) {
		t.Then = []kv.Op{c.Get}
	}
	return appendAction(c.Seen.appendTo(append(b, tagLook)), &t)
}

// AppendTo implements Command.
func (c Peek) AppendTo(b []byte) []byte {
	return wire.AppendUints(Look{Get: c.Get}.AppendTo(append(b, tagPeek)), c.Revision, c.Limit)
}

// AppendTo implements Command.
func (c Recall) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(appendSpan(append(b, tagRecall), c.Span), c.Era)
}

// AppendTo implements Command.
func (c Advance) AppendTo(b []byte) []byte { return binary.AppendUvarint(append(b, tagAdvance), c.Era) }

// AppendTo implements Command.
func (c Claim) AppendTo(b []byte) []byte { return c.appendTo(c.ID.appendTo(append(b, tagClaim))) }

// AppendTo implements Command.
func (c Wait) AppendTo(b []byte) []byte { return c.ID.appendTo(append(b, tagWait)) }

// AppendTo implements Command.
func (c Renew) AppendTo(b []byte) []byte { return c.ID.appendTo(append(b, tagRenew)) }

// AppendTo implements Command.
func (c Release) AppendTo(b []byte) []byte { return c.ID.appendTo(append(b, tagRelease)) }

// AppendTo implements Command.
func (c Prepare) AppendTo(b []byte) []byte {
	return c.Part.appendTo(c.Txn.AppendTo(append(b, tagPrepare)))
}

// AppendTo implements Command.
func (c Commit) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(c.Part.appendTo(append(b, tagCommit)), c.Epoch)
	b = wire.AppendUint(b, len(c.Votes))
	for _, v := range c.Votes {
		b = wire.AppendBool(wire.AppendUint(b, v.Shard), v.Yes)
	}
	return binary.AppendUvarint(b, c.Era)
}

// AppendTo implements Command.
func (c Deliver) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagDeliver), c.From)
	return binary.AppendUvarint(wire.PrefixLength(c.Message.AppendTo(b), len(b)), c.Era)
}

// AppendTo implements Command.
func (c Maintain) AppendTo(b []byte) []byte { return appendAction(append(b, tagMaintain), c.Action) }

// AppendTo implements Command.
func (c Create) AppendTo(b []byte) []byte {
	b = appendSpan(wire.AppendUint(append(b, tagCreate), c.Shard), c.Span)
	return wire.AppendUints(b, c.Revision, c.Era, c.Limits.Total, c.Limits.History)
}

// AppendTo implements Command.
func (c Load) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagLoad), len(c.Leases))
	for _, l := range c.Leases {
		b = wire.AppendString(wire.AppendUints(b, l.Lease, l.TTL), l.User)
	}
	return appendPairs(b, c.Pairs)
}

func appendPairs(b []byte, pairs []kv.Pair) []byte {
	size := 0
	for i := range pairs {
		size += len(pairs[i].Key) + len(pairs[i].Value) + 16
	}
	b = wire.AppendUint(slices.Grow(b, size), len(pairs))
	for i := range pairs {
		p := &pairs[i]
		b = wire.AppendUints(wire.AppendString(wire.AppendString(b, p.Key), p.Value), p.CreateRevision, p.ModRevision, p.Version, p.Lease)
	}
	return b
}

// AppendTo implements Command.
func (Thaw) AppendTo(b []byte) []byte { return append(b, tagThaw) }

// AppendTo implements Command.
func (c Freeze) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, tagFreeze), c.Handoff) }

// AppendTo implements Command.
func (c Resume) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, tagResume), c.Handoff) }

// AppendTo implements Command.
func (Retire) AppendTo(b []byte) []byte { return append(b, tagRetire) }

// AppendTo implements Command.
func (Drop) AppendTo(b []byte) []byte { return append(b, tagDrop) }

// AppendTo implements Command.
func (c Changes) AppendTo(b []byte) []byte {
	return binary.AppendUvarint(appendSpan(append(b, tagChanges), c.Span), c.From)
}

// AppendTo implements Command.
func (c Tick) AppendTo(b []byte) []byte { return binary.AppendUvarint(append(b, tagTick), c.Seen) }

// AppendTo appends the encoding to b.
func (r Request) AppendTo(b []byte) []byte { return r.Command.AppendTo(wire.AppendUint(b, r.Shard)) }

// AppendTo appends the encoding to b.
func (a Answer) AppendTo(b []byte) []byte {
	b = binary.AppendUvarint(binary.AppendUvarint(append(b, byte(a.Outcome)), a.Era), a.Epoch)
	return wire.AppendList(wire.PrefixLength(a.Keys.AppendTo(b), len(b)), a.Sends)
}

func (id ID) appendTo(b []byte) []byte {
	return binary.AppendUvarint(binary.AppendUvarint(b, id.Time), id.Number)
}

func (s Spans) appendTo(b []byte) []byte {
	b = wire.AppendUint(b, s.Len())
	for span := range s.All() {
		b = appendSpan(b, span)
	}
	return b
}

func (f Footprint) appendTo(b []byte) []byte { return f.Writes.appendTo(f.Reads.appendTo(b)) }

func (s Seen) appendTo(b []byte) []byte { return binary.AppendUvarint(s.Spans.appendTo(b), s.Revision) }

func (p *Part) appendTo(b []byte) []byte {
	return appendAction(p.Seen.appendTo(p.ID.appendTo(b)), &p.Txn)
}

func appendAction(b []byte, a kv.Action) []byte {
	return wire.PrefixLength(kv.Command{Do: a}.AppendTo(b), len(b))
}

func appendSpan(b []byte, s kv.Span) []byte {
	return wire.AppendString(wire.AppendString(b, s.Key), s.End)
}
