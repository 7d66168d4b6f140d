package pending

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
)

// Read is a linearizable read that waits at a leader.
type Read struct {
	ID    machine.RequestID
	From  machine.NodeID // the node that received the read from its client
	Index uint64         // must be committed first
	Round uint64         // must be acknowledged by a quorum first; 0 until BeginRound
}

// Reads implements ReadIndex (Ongaro's thesis, §6.4). A leader serves a read
// once a quorum has acknowledged a heartbeat round that began after the read
// arrived. Concurrent reads share one round.
type Reads struct {
	Round   uint64 // the latest round
	Waiting []Read // in order of arrival
}

// Add queues a read for the next round.
func (rs *Reads) Add(id machine.RequestID, from machine.NodeID, index uint64) {
	rs.Waiting = append(rs.Waiting, Read{ID: id, From: from, Index: index})
}

// BeginRound begins a round for the reads that have none, and reports whether
// there were any. If so, the caller must send heartbeats.
func (rs *Reads) BeginRound() bool {
	if !slices.ContainsFunc(rs.Waiting, func(r Read) bool { return r.Round == 0 }) {
		return false
	}
	rs.Round++
	for i := range rs.Waiting {
		if rs.Waiting[i].Round == 0 {
			rs.Waiting[i].Round = rs.Round
		}
	}
	return true
}

// Serve removes each read whose index is committed and whose round a quorum has
// acknowledged, and calls serve for it.
func (rs *Reads) Serve(commit uint64, acknowledged func(round uint64) bool, serve func(Read)) {
	waiting := rs.Waiting[:0]
	for _, r := range rs.Waiting {
		if r.Round == 0 || r.Index > commit || !acknowledged(r.Round) {
			waiting = append(waiting, r)
		} else {
			serve(r)
		}
	}
	rs.Waiting = waiting
}

// Fail replies failed to the reads of the leader's own clients. Forwarded reads
// get no reply, so their clients time out and retry.
func (rs *Reads) Fail(leader machine.NodeID, failed machine.Result, out *machine.Output) {
	for _, r := range rs.Waiting {
		if r.From == leader {
			out.Reply(r.ID, failed, 0)
		}
	}
}

// Clone returns a copy that shares no memory with rs.
func (rs *Reads) Clone() Reads { return Reads{rs.Round, slices.Clone(rs.Waiting)} }

// AppendWaiting appends the encoding of the waiting reads, without their count.
func (rs *Reads) AppendWaiting(b []byte) []byte {
	for _, r := range rs.Waiting {
		b = wire.AppendUints(b, uint64(r.ID), uint64(r.From), r.Index, r.Round)
	}
	return b
}
