package multipaxosmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/tla/value"
)

func (c *Config) record(r machine.Record) value.Value {
	switch r := r.(type) {
	case multipaxos.Promised:
		return specmap.Kind("promised", "ballot", c.ballot(r.Ballot), "chosen", value.Number(r.Chosen))
	case multipaxos.Voted:
		return specmap.Kind("voted", "ballot", c.ballot(r.Ballot), "first", value.Number(r.First), "entries", c.entries(r.Entries), "chosen", value.Number(r.Chosen))
	case multipaxos.Compact:
		return specmap.Kind("compact", "snapshot", snapshot(r.Snapshot), "base", value.Number(r.Base))
	case multipaxos.Chunk:
		return specmap.Kind("chunk", "snapshot", snapshot(r.Snapshot), "offset", value.Number(r.Offset))
	case multipaxos.Install:
		return specmap.Kind("install", "snapshot", snapshot(r.Snapshot), "roster", encodedRoster(r.Roster))
	case multipaxos.Joined:
		return specmap.Kind("joined", "life", value.Number(r.Life))
	}
	panic("multipaxostest: an unknown record, " + r.String())
}

func (c *Config) message(e explore.Envelope) value.Value {
	message := specmap.Envelope(e)
	switch m := e.Message.(type) {
	case multipaxos.Canvass:
		return message("canvass", "ballot", c.ballot(m.Ballot), "chosen", value.Number(m.Chosen), "last", value.Number(m.Last))
	case multipaxos.Support:
		return message("support", "ballot", c.ballot(m.Ballot), "life", value.Number(m.Life))
	case multipaxos.Prepare:
		return message("prepare", "ballot", c.ballot(m.Ballot), "after", value.Number(m.After), "succeeds", c.ballot(m.Succeeds))
	case multipaxos.Promise:
		return message("promise", "ballot", c.ballot(m.Ballot), "votes", c.slots(m.Votes), "more", value.Bool(m.More), "life", value.Number(m.Life))
	case multipaxos.Reject:
		return message("reject", "ballot", c.ballot(m.Ballot))
	case multipaxos.Accept:
		return message("accept", "ballot", c.ballot(m.Ballot), "first", value.Number(m.First), "entries", c.entries(m.Entries), "chosen", value.Number(m.Chosen))
	case multipaxos.Accepted:
		return message("accepted", "ballot", c.ballot(m.Ballot), "after", value.Number(m.After), "last", value.Number(m.Last), "life", value.Number(m.Life))
	case multipaxos.Heartbeat:
		return message("heartbeat", "ballot", c.ballot(m.Ballot), "round", value.Number(m.Round), "ask", value.Bool(m.Ask))
	case multipaxos.HeartbeatResponse:
		return message("heartbeatResponse", "ballot", c.ballot(m.Ballot), "round", value.Number(m.Round), "roster", value.Number(m.Roster), "life", value.Number(m.Life))
	case multipaxos.TakeOver:
		return message("takeOver", "ballot", c.ballot(m.Ballot))
	case multipaxos.SnapshotRequest:
		return message("snapshotRequest", "roster", encodedRoster(m.Roster), "ballot", c.ballot(m.Ballot), "snapshot", snapshot(m.Snapshot), "offset", value.Number(m.Offset))
	case multipaxos.SnapshotResponse:
		return message("snapshotResponse", "ballot", c.ballot(m.Ballot), "snapshot", snapshot(m.Snapshot), "offset", value.Number(m.Offset))
	case multipaxos.Dismiss:
		return message("dismiss")
	case multipaxos.ReadRequest:
		return message("readRequest", "id", value.Number(c.script.ReadOf(m.ID)))
	case multipaxos.ReadResponse:
		return message("readResponse", "id", value.Number(c.script.ReadOf(m.ID)), "index", value.Number(m.Index))
	}
	panic("multipaxostest: an unknown message, " + e.Message.String())
}

// slots returns votes by their slots.
func (c *Config) slots(votes []multipaxos.Votes) value.Value {
	var all []value.Value
	for _, v := range votes {
		for i, e := range v.Entries {
			all = append(all, value.RecordOf("slot", value.Number(v.First+uint64(i)), "vote", c.vote(v.Ballot, e)))
		}
	}
	return value.Set(all...)
}
