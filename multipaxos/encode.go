package multipaxos

import (
	"slices"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// An encoding is the tag of its type, then the fields in the order of their
// declaration. Numbers are uvarints, lists and strings are preceded by their
// length, booleans are one byte. The entries of an Accept come last, as its
// decoder expects. No encoding is a prefix of another one.
//
// The tags of messages and records begin at firstTag. Raft's are all lower: the
// decoders of both refuse what belongs to the other.
const firstTag = 0x40

// The first byte of each message.
const (
	tagCanvass = iota + firstTag
	tagSupport
	tagPrepare
	tagPromise
	tagReject
	tagAccept
	tagAccepted
	tagHeartbeat
	tagHeartbeatResponse
	tagTakeOver
	tagSnapshotRequest
	tagSnapshotResponse
	tagReadRequest
	tagReadResponse
	tagDismiss
	tagDigest
)

// The first byte of each record.
const (
	tagPromised = iota + firstTag
	tagVoted
	tagCompact
	tagChunk
	tagInstall
	tagInstallWithRoster
	tagJoined
)

// The first byte of each request.
const (
	tagPropose = iota + 1
	tagRead
	tagTakeSnapshot
	tagTransferLeadership
	tagProposeAll
	tagChange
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
	tagChanged
)

// The first byte of each command.
const (
	tagApplyEntries = iota + 1
	tagRestoreSnapshot
)

// AppendTo appends the canonical encoding to b.
func (m Canvass) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(m.Ballot.AppendTo(append(b, tagCanvass)), m.Chosen), m.Last)
}

// AppendTo appends the canonical encoding to b.
func (m Support) AppendTo(b []byte) []byte {
	return wire.AppendUint(m.Ballot.AppendTo(append(b, tagSupport)), m.Life)
}

// AppendTo appends the canonical encoding to b.
func (m Prepare) AppendTo(b []byte) []byte {
	return m.Succeeds.AppendTo(wire.AppendUint(m.Ballot.AppendTo(append(b, tagPrepare)), m.After))
}

// AppendTo appends the canonical encoding to b.
func (m Promise) AppendTo(b []byte) []byte {
	b = wire.AppendUint(wire.AppendBool(m.Ballot.AppendTo(append(b, tagPromise)), m.More), m.Life)
	b = wire.AppendUint(b, uint64(len(m.Votes)))
	for i := range m.Votes {
		b = m.Votes[i].appendTo(b)
	}
	return b
}

// AppendTo appends the canonical encoding to b.
func (m Reject) AppendTo(b []byte) []byte { return m.Ballot.AppendTo(append(b, tagReject)) }

// AppendTo appends the canonical encoding to b.
func (m Accept) AppendTo(b []byte) []byte {
	return m.Votes.appendTo(wire.AppendUint(append(b, tagAccept), m.Chosen))
}

// AppendTo appends the canonical encoding to b.
func (m Accepted) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(m.Ballot.AppendTo(append(b, tagAccepted)), m.After), m.Last), m.Life)
}

// AppendTo appends the canonical encoding to b.
func (m Heartbeat) AppendTo(b []byte) []byte {
	return wire.AppendBool(wire.AppendUint(m.Ballot.AppendTo(append(b, tagHeartbeat)), m.Round), m.Ask)
}

// AppendTo appends the canonical encoding to b.
func (m HeartbeatResponse) AppendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(m.Ballot.AppendTo(append(b, tagHeartbeatResponse)), m.Round), m.Roster), m.Life)
}

// AppendTo appends the canonical encoding to b.
func (m TakeOver) AppendTo(b []byte) []byte { return m.Ballot.AppendTo(append(b, tagTakeOver)) }

// AppendTo appends the canonical encoding to b.
func (m SnapshotRequest) AppendTo(b []byte) []byte {
	b = appendBlob(m.Ballot.AppendTo(append(b, tagSnapshotRequest)), m.Snapshot)
	return wire.AppendString(wire.AppendUint(wire.AppendUint(b, m.Offset), m.Length), m.Roster)
}

// AppendTo appends the canonical encoding to b.
func (m SnapshotResponse) AppendTo(b []byte) []byte {
	return wire.AppendUint(appendBlob(m.Ballot.AppendTo(append(b, tagSnapshotResponse)), m.Snapshot), m.Offset)
}

// AppendTo appends the canonical encoding to b.
func (Dismiss) AppendTo(b []byte) []byte { return append(b, tagDismiss) }

// AppendTo appends the canonical encoding to b.
func (m Digest) AppendTo(b []byte) []byte {
	return wire.AppendString(wire.AppendUint(m.Ballot.AppendTo(append(b, tagDigest)), m.First), m.Sums)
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
func (r Promised) AppendTo(b []byte) []byte {
	return wire.AppendUint(r.Ballot.AppendTo(append(b, tagPromised)), r.Chosen)
}

// AppendTo appends the canonical encoding to b.
func (r Voted) AppendTo(b []byte) []byte {
	return r.Votes.appendTo(wire.AppendUint(append(b, tagVoted), r.Chosen))
}

// AppendTo appends the canonical encoding to b.
func (r Compact) AppendTo(b []byte) []byte {
	return wire.AppendUint(appendBlob(append(b, tagCompact), r.Snapshot), r.Base)
}

// AppendTo appends the canonical encoding to b.
func (r Chunk) AppendTo(b []byte) []byte {
	return wire.AppendUint(appendBlob(append(b, tagChunk), r.Snapshot), r.Offset)
}

// AppendTo appends the canonical encoding to b.
func (r Install) AppendTo(b []byte) []byte {
	if r.Roster == "" {
		return appendBlob(append(b, tagInstall), r.Snapshot)
	}
	return wire.AppendString(appendBlob(append(b, tagInstallWithRoster), r.Snapshot), r.Roster)
}

// AppendTo appends the canonical encoding to b.
func (r Joined) AppendTo(b []byte) []byte { return wire.AppendUint(append(b, tagJoined), r.Life) }

// AppendTo appends the canonical encoding to b.
func (o Change) AppendTo(b []byte) []byte {
	return wire.AppendUint(replog.AppendMembers(append(b, tagChange), o.Members), uint64(o.Phase2))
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
	return appendBlob(append(b, tagTakeSnapshot), o.Snapshot)
}

// AppendTo appends the canonical encoding to b.
func (o TransferLeadership) AppendTo(b []byte) []byte {
	return wire.AppendUint(append(b, tagTransferLeadership), o.To)
}

// AppendTo appends the canonical encoding to b.
func (o ReplaceSnapshot) AppendTo(b []byte) []byte {
	return TakeSnapshot(o).AppendTo(append(b, tagReplaceSnapshot))
}

// AppendTo appends the canonical encoding to b.
func (NotApplied) AppendTo(b []byte) []byte { return append(b, tagNotApplied) }

// AppendTo appends the canonical encoding to b.
func (Changed) AppendTo(b []byte) []byte { return append(b, tagChanged) }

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
func (LeadershipTransferred) AppendTo(b []byte) []byte { return append(b, tagLeadershipTransferred) }

// AppendTo appends the canonical encoding to b.
func (TransferFailed) AppendTo(b []byte) []byte { return append(b, tagTransferFailed) }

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
	return appendBlob(append(b, tagRestoreSnapshot), c.Snapshot)
}

func (p Proposal) appendTo(b []byte) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(b, p.Index), p.Round), p.ID)
}

func (v *Votes) appendTo(b []byte) []byte {
	return appendEntries(wire.AppendUint(v.Ballot.AppendTo(b), v.First), v.Entries)
}

func appendEntries(b []byte, entries []Entry) []byte {
	size := 0
	for i := range entries {
		size += entries[i].size()
	}
	b = slices.Grow(b, size)
	b = wire.AppendUint(b, uint64(len(entries)))
	for i := range entries {
		e := &entries[i]
		b = wire.AppendUint(wire.AppendUint(b, e.Ballot.Round), e.Ballot.Proposer)
		b = wire.AppendString(b, e.Data)
	}
	return b
}

func appendBlob(b []byte, s machine.Blob) []byte {
	return wire.AppendUint(wire.AppendUint(wire.AppendUint(b, s.Index), s.Size), s.Handle)
}
