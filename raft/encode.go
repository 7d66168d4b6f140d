package raft

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/rsm/replog"
)

// An encoding is the tag of its type, then the fields in the order of their
// declaration. Numbers are uvarints, lists and strings are preceded by their
// length, booleans and enumerations are one byte. The entries of an
// AppendRequest come last, as its decoder expects. No encoding is a prefix of
// another one.

// The first byte of each message.
const (
	tagVoteRequest = iota + 1
	tagVoteResponse
	tagAppendRequest
	tagAppendResponse
	tagSnapshotRequest
	tagSnapshotResponse
	tagReadRequest
	tagReadResponse
	tagHeartbeat
	tagHeartbeatResponse
	tagTimeoutNow
	tagTransferVoteRequest // a VoteRequest whose Transfer is true
	tagBareSnapshot
	tagDismissal
	tagCall
	tagSleepRequest
	tagRepairRequest
	tagRepairResponse
	tagDigest
)

// tagExtended is added to the tag of a value whose snapshot has members or is
// bare. Only then are these fields encoded.
const tagExtended = 0x20

// The first byte of each record.
const (
	tagHardState = iota + 1
	tagAppend
	tagCompact
	tagChunk
	tagInstall
	tagStanding
)

// The first byte of each request.
const (
	tagPropose = iota + 1
	tagProposeAll
	tagRead
	tagTakeSnapshot
	tagTransferLeadership
	tagChangeMembers
	tagReplaceSnapshot
)

// The first byte of each result.
const (
	tagNotApplied = iota + 1
	tagUnknown
	tagReadAt
	tagReadFailed
	tagSnapshotTaken
	tagLeadershipTransferred
	tagTransferFailed
	tagMembersChanged
)

// The first byte of each command.
const (
	tagApplyEntries = iota + 1
	tagRestoreSnapshot
)

// AppendTo appends the canonical encoding to b.
func (m VoteRequest) AppendTo(b []byte) []byte {
	tag := byte(tagVoteRequest)
	if m.Transfer {
		tag = tagTransferVoteRequest
	}
	b = wire.AppendUint(append(b, tag), m.Term)
	return wire.AppendUint(wire.AppendUint(wire.AppendBool(b, m.Pre), m.LastIndex), m.LastTerm)
}

// AppendTo appends the canonical encoding to b.
func (m TimeoutNow) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagTimeoutNow), m.Term)
}

// AppendTo appends the canonical encoding to b.
func (o TransferLeadership) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagTransferLeadership), o.To)
}

// AppendTo appends the canonical encoding to b.
func (LeadershipTransferred) AppendTo(b []byte) []byte { return append(b, tagLeadershipTransferred) }

// AppendTo appends the canonical encoding to b.
func (TransferFailed) AppendTo(b []byte) []byte { return append(b, tagTransferFailed) }

// AppendTo appends the canonical encoding to b.
func (m VoteResponse) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagVoteResponse), m.Term)
	return wire.AppendBool(wire.AppendBool(b, m.Pre), m.Granted)
}

// AppendTo appends the canonical encoding to b.
func (m Heartbeat) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(append(b, tagHeartbeat), m.Term), m.Round)
}

// AppendTo appends the canonical encoding to b.
func (m HeartbeatResponse) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(append(b, tagHeartbeatResponse), m.Term), m.Round)
}

// AppendTo appends the canonical encoding to b.
func (m AppendRequest) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagAppendRequest), m.Term)
	b = wire.AppendUint(wire.AppendUint(b, m.PrevIndex), m.PrevTerm)
	b = wire.AppendUint(wire.AppendUint(b, m.Commit), m.Round)
	return appendEntries(b, m.Entries)
}

// AppendTo appends the canonical encoding to b.
func (m AppendResponse) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagAppendResponse), m.Term)
	b = wire.AppendUint(wire.AppendBool(b, m.Rejected), m.Index)
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(b, m.HintIndex), m.HintTerm), m.Round)
}

// AppendTo appends the canonical encoding to b.
func (m Digest) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUint(wire.AppendUint(append(b, tagDigest), m.Term), m.First), m.Sums)
}

// AppendTo appends the canonical encoding to b.
func (m SnapshotRequest) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagSnapshotRequest|m.Snapshot.extended()), m.Term)
	b = wire.AppendUint(wire.AppendUint(m.Snapshot.appendTo(b), m.Offset), m.Length)
	return wire.AppendUint(b, m.Round)
}

// AppendTo appends the canonical encoding to b.
func (m SnapshotResponse) AppendTo(b []byte) []byte {
	b = wire.AppendUint(append(b, tagSnapshotResponse|m.Snapshot.extended()), m.Term)
	return wire.AppendUint(wire.AppendUint(m.Snapshot.appendTo(b), m.Offset), m.Round)
}

// AppendTo appends the canonical encoding to b.
func (m ReadRequest) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagReadRequest), m.ID)
}

// AppendTo appends the canonical encoding to b.
func (m ReadResponse) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(append(b, tagReadResponse), m.ID), m.Index)
}

// AppendTo appends the canonical encoding to b.
func (r HardState) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(append(b, tagHardState), r.Term), r.VotedFor)
}

// AppendTo appends the canonical encoding to b.
func (r Append) AppendTo(b []byte) []byte {
	return appendEntries(wire.AppendUint(append(b, tagAppend), r.PrevIndex), r.Entries)
}

// AppendTo appends the canonical encoding to b.
func (r Compact) AppendTo(b []byte) []byte {
	return wire.AppendUint(r.Snapshot.appendTo(append(b, tagCompact|r.Snapshot.extended())), r.Base)
}

// AppendTo appends the canonical encoding to b.
func (r Chunk) AppendTo(b []byte) []byte {
	return wire.AppendUint(r.Snapshot.appendTo(append(b, tagChunk|r.Snapshot.extended())), r.Offset)
}

// AppendTo appends the canonical encoding to b.
func (r Install) AppendTo(b []byte) []byte {
	return r.Snapshot.appendTo(append(b, tagInstall|r.Snapshot.extended()))
}

// AppendTo appends the canonical encoding to b.
func (o Propose) AppendTo(b []byte) []byte { return wire.AppendString(append(b, tagPropose), o.Data) }

// AppendTo appends the canonical encoding to b.
func (o ProposeAll) AppendTo(b []byte) []byte {
	return wire.AppendStrings(append(b, tagProposeAll), o.Data)
}

// AppendTo appends the canonical encoding to b.
func (Read) AppendTo(b []byte) []byte { return append(b, tagRead) }

// AppendTo appends the canonical encoding to b.
func (o TakeSnapshot) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(append(b, tagTakeSnapshot), o.Index), o.Size), o.Handle)
}

// AppendTo appends the canonical encoding to b.
func (o ReplaceSnapshot) AppendTo(b []byte) []byte {
	return TakeSnapshot(o).AppendTo(append(b, tagReplaceSnapshot))
}

// AppendTo appends the canonical encoding to b.
func (NotApplied) AppendTo(b []byte) []byte { return append(b, tagNotApplied) }

// AppendTo appends the canonical encoding to b.
func (Unknown) AppendTo(b []byte) []byte { return append(b, tagUnknown) }

// AppendTo appends the canonical encoding to b.
func (r ReadAt) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, tagReadAt), r.Index) }

// AppendTo appends the canonical encoding to b.
func (ReadFailed) AppendTo(b []byte) []byte { return append(b, tagReadFailed) }

// AppendTo appends the canonical encoding to b.
func (r SnapshotTaken) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagSnapshotTaken), r.Index)
}

// AppendTo appends the canonical encoding to b.
func (c ApplyEntries) AppendTo(b []byte) []byte {
	b = appendEntries(wire.AppendUint(append(b, tagApplyEntries), c.First), c.Entries)
	b = wire.AppendUint(b, uint64(len(c.Requests)))
	for _, p := range c.Requests {
		b = p.appendTo(b)
	}
	return b
}

// AppendTo appends the canonical encoding to b.
func (c RestoreSnapshot) AppendTo(b []byte) []byte {
	return c.Snapshot.appendTo(append(b, tagRestoreSnapshot|c.Snapshot.extended()))
}

// AppendTo appends the canonical encoding to b.
func (m BareSnapshot) AppendTo(b []byte) []byte {
	return m.Snapshot.appendTo(wire.AppendUint(append(b, tagBareSnapshot|m.Snapshot.extended()), m.Term))
}

// AppendTo appends the canonical encoding to b.
func (Dismissal) AppendTo(b []byte) []byte {
	return append(b, tagDismissal)
}

// AppendTo appends the canonical encoding to b.
func (Call) AppendTo(b []byte) []byte {
	return append(b, tagCall)
}

// AppendTo appends the canonical encoding to b.
func (m SleepRequest) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(append(b, tagSleepRequest), m.Term), m.Index)
}

// AppendTo appends the canonical encoding to b.
func (m RepairRequest) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagRepairRequest), m.Nonce)
}

// AppendTo appends the canonical encoding to b.
func (m RepairResponse) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(append(b, tagRepairResponse), m.Term), m.Nonce), m.Index)
}

// AppendTo appends the canonical encoding to b.
func (r Standing) AppendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUint(append(b, tagStanding), r.Repair), r.Removed)
}

// AppendTo appends the canonical encoding to b.
func (o ChangeMembers) AppendTo(b []byte) []byte {
	return replog.AppendMembers(append(b, tagChangeMembers), o.Members)
}

// AppendTo appends the canonical encoding to b.
func (r MembersChanged) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagMembersChanged), r.Index)
}

func (p Proposal) appendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(b, p.Index), p.Term), p.ID)
}

func (s SnapshotMeta) appendTo(b []byte) []byte {
	b = wire.AppendUint(wire.AppendUint(wire.AppendUint(wire.AppendUint(b, s.Index), s.Term), s.Size), s.Handle)
	if s.extended() == 0 {
		return b
	}
	return wire.AppendBool(wire.AppendUint(wire.AppendString(b, s.Members), s.MembersIndex), s.Bare)
}

// extended returns what the snapshot adds to the tag before it.
func (s SnapshotMeta) extended() byte {
	if s.Members != "" || s.MembersIndex > 0 || s.Bare {
		return tagExtended
	}
	return 0
}

func appendEntries(b []byte, entries []Entry) []byte {
	size := 0
	for i := range entries {
		size += entries[i].size()
	}
	b = slices.Grow(b, size)
	b = wire.AppendUint(b, uint64(len(entries)))
	for i := range entries {
		b = entries[i].appendTo(b)
	}
	return b
}

func (e *Entry) appendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUint(append(b, byte(e.Kind)), e.Term), e.Data)
}
