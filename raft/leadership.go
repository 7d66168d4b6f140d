package raft

import (
	"encoding/binary"

	"github.com/tenet-go/tenet/internal/pending"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft/progress"
)

// leadership is the state that only a leader has.
type leadership struct {
	start     Index // of its no-op
	written   Index // later entries are neither written nor sent
	stable    Index // up to where the leader's own log is durable
	reads     pending.Reads
	followers []progress.Follower // all other members, in order
	transfer  transfer

	change       machine.RequestID // waits for the final members, or is 0
	readmissions []Readmission     // never changed in place
	reliance     Reliance
	lease        Lease
	idle         uint8 // quorum timeouts since the last work, with Config.Quiet

	uncommitted int // bytes of entries that are not committed; follows from log and commit index
}

// follower returns what the leader knows of a node, or nil if it is not another
// member.
func (l *leadership) follower(id machine.NodeID) *progress.Follower {
	for i := range l.followers {
		if l.followers[i].ID == id {
			return &l.followers[i]
		}
	}
	return nil
}

func (l *leadership) clone() *leadership {
	if l == nil {
		return nil
	}
	c := *l
	c.reads = l.reads.Clone()
	followers := make([]progress.Follower, len(l.followers))
	for i := range l.followers {
		followers[i] = l.followers[i].Clone()
	}
	c.followers = followers
	return &c
}

func (l *leadership) appendTo(b []byte) []byte {
	if l == nil {
		return append(b, 0)
	}
	b = append(b, 1)
	b = wire.AppendUints(b, l.start, l.written, l.stable, l.reads.Round, uint64(len(l.reads.Waiting)))
	b = binary.AppendUvarint(binary.AppendUvarint(b, uint64(l.transfer.id)), uint64(l.transfer.to))
	b = l.reads.AppendWaiting(b)
	b = wire.AppendBool(append(b, l.idle), l.reliance.On)
	b = wire.AppendUints(b, uint64(l.change), l.reliance.Due, uint64(l.lease.Until), uint64(l.lease.Next), l.lease.Index, uint64(len(l.readmissions)))
	for _, r := range l.readmissions {
		b = wire.AppendUint(wire.AppendUint(wire.AppendUint(b, r.Node), r.Nonce), r.Index)
	}
	for i := range l.followers {
		b = appendFollower(b, &l.followers[i])
	}
	return b
}

func appendFollower(b []byte, f *progress.Follower) []byte {
	b = wire.AppendBool(wire.AppendBool(wire.AppendBool(wire.AppendBool(append(b, byte(f.State)), f.Paused), f.CommitSent), f.Active), f.Stalled)
	b = wire.AppendUints(b, f.Match, f.Next, f.Offset, f.Round, uint64(f.Inflight.Len()))
	for i := range f.Inflight.Len() {
		b = binary.AppendUvarint(b, f.Inflight.Last(i))
		b = binary.AppendUvarint(b, uint64(f.Inflight.Bytes(i)))
	}
	return b
}
