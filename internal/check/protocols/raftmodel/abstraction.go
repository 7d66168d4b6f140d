package raftmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/raft/progress"
	"github.com/tenet-go/tenet/tla/value"
)

// Abstraction returns the refinement map from global states on an unreliable
// network to states of spec/raft/Raft.tla. It leaves out what follows from the
// rest of the state: timers, the effects other than messages that wait for the
// disk, the index up to which a leader's log is durable, and what applications
// have applied.
func Abstraction(c *Config) *explore.Abstraction {
	return specmap.New("Raft", "node disk unsynced messages clock", "elections committed client reads crashes",
		func(n *explore.Node, inbox explore.Inbox) value.Value {
			return value.Tuple(c.nodeValue(n), diskValue(StorageOf(n)), specmap.Unsynced(n, recordValue, c.messageValue), specmap.Inbox(inbox, c.messageValue), ticks(n.Clock.Now))
		},
		func(g explore.Ghost, crashes int) value.Value {
			ghost := g.(*Ghost)
			clients, reads := ghost.Values()
			return value.Tuple(elections(ghost), committed(ghost), clients, reads, value.Int(int64(crashes)))
		})
}

var down = value.RecordOf("up", value.Bool(false))

func (c *Config) nodeValue(n *explore.Node) value.Value {
	if !n.Up() {
		return down
	}
	node := NodeOf(n)
	fields := []any{
		"up", value.Bool(true), "term", value.Number(node.Term()), "vote", value.Number(node.VotedFor()), "snapshot", snapshotValue(node.Snapshot()),
		"base", place(node.Base()), "log", entriesValue(node.Entries()), "incoming", incomingValue(node.Incoming()),
		"role", value.String(node.Role().String()), "leader", value.Number(node.Leader()), "commit", value.Number(node.Commit()),
		"votes", value.Numbers(node.Votes()), "proposals", proposalsValue(node.Proposals()),
		"repair", value.Number(node.Standing().Repair), "removed", value.Bool(node.Standing().Removed), "readmitted", value.Number(node.Readmitted()),
		"quiet", value.Bool(node.Quiet()), "barrier", ticks(node.Barrier()),
	}
	if node.Role() == raft.Leader {
		fields = append(fields, "written", value.Number(node.Written()), "round", value.Number(node.Round()),
			"waiting", c.waiting(node.Reads()), "progress", progressValue(node), "transfer", transferValue(node), "start", value.Number(node.Start()))
		fields = append(fields, dutiesFields(node.Duties())...)
	}
	return value.RecordOf(fields...)
}

func (c *Config) waiting(reads []raft.PendingRead) value.Value {
	return specmap.Tuple(reads, func(r raft.PendingRead) value.Value {
		return value.RecordOf("id", value.Number(c.script.ReadOf(r.ID)), "from", value.Number(r.From), "index", value.Number(r.Index), "round", value.Number(r.Round))
	})
}

func dutiesFields(d raft.Duties) []any {
	var readmissions []value.Value
	for _, r := range d.Readmissions {
		readmissions = append(readmissions, value.RecordOf("node", value.Number(r.Node), "nonce", value.Number(r.Nonce), "index", value.Number(r.Index)))
	}
	return []any{
		"change", value.Bool(d.Change != 0), "readmissions", value.Set(readmissions...), "idle", value.Number(d.Idle),
		"reliance", value.RecordOf("on", value.Bool(d.Reliance.On), "due", value.Number(d.Reliance.Due)),
		"lease", value.RecordOf("until", ticks(d.Lease.Until), "next", ticks(d.Lease.Next), "index", value.Number(d.Lease.Index)),
	}
}

func transferValue(n *raft.Node) value.Value {
	to, on := n.Transferring()
	return value.RecordOf("on", value.Bool(on), "to", value.Number(to))
}

func progressValue(n *raft.Node) value.Value {
	var all []value.Pair
	for f := range n.Followers() {
		all = append(all, value.Pair{Key: value.Number(f.ID), Value: followerValue(&f)})
	}
	return value.Function(all...)
}

func followerValue(f *progress.Follower) value.Value {
	inflight := make([]value.Value, f.Inflight.Len())
	for i := range inflight {
		inflight[i] = value.Number(f.Inflight.Last(i))
	}
	return value.RecordOf("state", value.String(f.State.String()), "match", value.Number(f.Match), "next", value.Number(f.Next),
		"paused", value.Bool(f.Paused), "stalled", value.Bool(f.Stalled), "inflight", value.Tuple(inflight...), "offset", value.Number(f.Offset),
		"commitSent", value.Bool(f.CommitSent), "round", value.Number(f.Round), "active", value.Bool(f.Active))
}

func proposalsValue(proposals []raft.Proposal) value.Value {
	return specmap.Tuple(proposals, func(p raft.Proposal) value.Value {
		return value.RecordOf("index", value.Number(p.Index), "term", value.Number(p.Term), "id", value.Number(p.ID))
	})
}

func diskValue(s *raft.Storage) value.Value {
	return value.RecordOf("term", value.Number(s.Term()), "vote", value.Number(s.VotedFor()), "snapshot", snapshotValue(s.Snapshot()),
		"base", place(s.Base()), "log", entriesValue(s.Entries()), "incoming", incomingValue(s.Incoming()),
		"repair", value.Number(s.Standing().Repair), "removed", value.Bool(s.Standing().Removed))
}

func recordValue(r machine.Record) value.Value {
	switch r := r.(type) {
	case raft.HardState:
		return specmap.Kind("hardState", "term", value.Number(r.Term), "vote", value.Number(r.VotedFor))
	case raft.Append:
		return specmap.Kind("append", "prev", value.Number(r.PrevIndex), "entries", entriesValue(r.Entries))
	case raft.Compact:
		return specmap.Kind("compact", "snapshot", snapshotValue(r.Snapshot), "base", value.Number(r.Base))
	case raft.Chunk:
		return specmap.Kind("chunk", "snapshot", snapshotValue(r.Snapshot), "offset", value.Number(r.Offset))
	case raft.Standing:
		return specmap.Kind("standing", "repair", value.Number(r.Repair), "removed", value.Bool(r.Removed))
	case raft.Install:
		return specmap.Kind("install", "snapshot", snapshotValue(r.Snapshot))
	}
	panic("rafttest: an unknown record, " + r.String())
}

func (c *Config) messageValue(e explore.Envelope) value.Value {
	message := specmap.Envelope(e)
	switch m := e.Message.(type) {
	case raft.VoteRequest:
		return message("voteRequest", "term", value.Number(m.Term), "pre", value.Bool(m.Pre), "lastIndex", value.Number(m.LastIndex), "lastTerm", value.Number(m.LastTerm), "transfer", value.Bool(m.Transfer))
	case raft.TimeoutNow:
		return message("timeoutNow", "term", value.Number(m.Term))
	case raft.VoteResponse:
		return message("voteResponse", "term", value.Number(m.Term), "pre", value.Bool(m.Pre), "granted", value.Bool(m.Granted))
	case raft.Heartbeat:
		return message("heartbeat", "term", value.Number(m.Term), "round", value.Number(m.Round))
	case raft.HeartbeatResponse:
		return message("heartbeatResponse", "term", value.Number(m.Term), "round", value.Number(m.Round))
	case raft.AppendRequest:
		return message("appendRequest", "term", value.Number(m.Term), "prevIndex", value.Number(m.PrevIndex), "prevTerm", value.Number(m.PrevTerm),
			"entries", entriesValue(m.Entries), "commit", value.Number(m.Commit))
	case raft.AppendResponse:
		return message("appendResponse", "term", value.Number(m.Term), "rejected", value.Bool(m.Rejected), "index", value.Number(m.Index),
			"hintIndex", value.Number(m.HintIndex), "hintTerm", value.Number(m.HintTerm))
	case raft.SnapshotRequest:
		return message("snapshotRequest", "term", value.Number(m.Term), "snapshot", snapshotValue(m.Snapshot), "offset", value.Number(m.Offset))
	case raft.SnapshotResponse:
		return message("snapshotResponse", "term", value.Number(m.Term), "snapshot", snapshotValue(m.Snapshot), "offset", value.Number(m.Offset))
	case raft.BareSnapshot:
		return message("snapshotRequest", "term", value.Number(m.Term), "snapshot", snapshotValue(m.Snapshot), "offset", value.Int(0))
	case raft.Dismissal:
		return message("dismissal")
	case raft.Call:
		return message("call")
	case raft.SleepRequest:
		return message("sleepRequest", "term", value.Number(m.Term), "index", value.Number(m.Index))
	case raft.RepairRequest:
		return message("repairRequest", "nonce", value.Number(m.Nonce))
	case raft.RepairResponse:
		return message("repairResponse", "term", value.Number(m.Term), "nonce", value.Number(m.Nonce), "index", value.Number(m.Index))
	case raft.ReadRequest:
		return message("readRequest", "id", value.Number(c.script.ReadOf(m.ID)))
	case raft.ReadResponse:
		return message("readResponse", "id", value.Number(c.script.ReadOf(m.ID)), "index", value.Number(m.Index))
	}
	panic("rafttest: an unknown message, " + e.Message.String())
}
