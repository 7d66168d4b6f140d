package multipaxosmodel

import (
	"cmp"
	"strconv"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction returns the refinement map from worlds on an unreliable network to
// states of spec/multipaxos/MultiPaxos.tla. It leaves out what follows from the
// rest of the state: timers, the effects other than messages that wait for the
// disk, the slot up to which a leader counts its own votes, and what applications
// have applied.
func (c *Config) abstraction() *explore.Abstraction {
	return specmap.New("MultiPaxos", "node disk unsynced messages clock", "committed client reads crashes rosters changes",
		func(n *explore.Node, inbox explore.Inbox) value.Value {
			return value.Tuple(c.node(n), c.disk(StorageOf(n)), specmap.Unsynced(n, c.record, c.message), specmap.Inbox(inbox, c.message), units(n.Clock.Now))
		},
		func(g explore.Ghost, crashes int) value.Value {
			ghost := g.(*Ghost)
			clients, reads := ghost.Asked.Values()
			return value.Tuple(committed(ghost), clients, reads, value.Int(int64(crashes)), specmap.Set(ghost.rosters, roster), ghost.changeValues())
		})
}

func committed(g *Ghost) value.Value {
	all := make([]value.Value, g.Order.Len())
	for i := range all {
		all[i] = number(g.Order.Log.At(i).Data)
	}
	return value.Tuple(all...)
}

// number returns the number of the command, or 0 for a no-op and for a command of a
// client that is gone (see Gone).
func number(data string) value.Value {
	command, _ := strconv.Atoi(data)
	return value.Int(int64(command))
}

// ballot returns the number of a ballot: ballots are counted by round, and then by
// proposer.
func (c *Config) ballot(b paxos.Ballot) value.Value {
	return value.Int(int64(b.Round)*int64(c.Nodes+1) + int64(b.Proposer))
}

var down = value.RecordOf("up", value.Bool(false))

func (c *Config) node(n *explore.Node) value.Value {
	if !n.Up() {
		return down
	}
	node := NodeOf(n)
	taken, changed := node.Changes()
	grant, lease := node.Leases()
	fields := []any{
		"up", value.Bool(true), "promised", c.ballot(node.Promised()), "chosen", value.Number(node.Chosen()), "snapshot", snapshot(node.Snapshot()),
		"base", value.Number(node.Base()), "log", c.log(node.Base(), node.Votes()), "incoming", incoming(node.Incoming()),
		"role", value.String(node.Role().String()), "leader", value.Number(node.Leader()), "answers", value.Numbers(node.Answers()),
		"highest", c.log(node.Chosen(), node.Highest()), "proposals", c.proposals(node),
		"snapshotRoster", encodedRoster(node.SnapshotRoster()), "roster", roster(node.Roster()), "changed", changeNumber(changed),
		"removed", value.Bool(node.Membership().Removed), "grant", c.grant(grant),
	}
	if node.Role() == multipaxos.Leader {
		to, on := node.Transferring()
		fields = append(fields, "start", value.Number(node.Start()), "written", value.Number(written(node)), "votes", tally(node),
			"round", value.Number(node.Round()), "waiting", c.waiting(node.Reads()), "progress", progress(node),
			"stop", value.Number(node.Stop()), "change", changeNumber(taken), "lease", leaseValue(lease),
			"transfer", value.RecordOf("on", value.Bool(on), "to", value.Number(to)))
	}
	return value.RecordOf(fields...)
}

// log returns the votes for the slots after base.
func (c *Config) log(base uint64, votes []multipaxos.Votes) value.Value {
	var all []value.Value
	for _, v := range votes {
		for gap := base + uint64(len(all)) + 1; gap < v.First; gap++ {
			all = append(all, c.vote(paxos.Ballot{}, multipaxos.Entry{}))
		}
		for _, e := range v.Entries {
			all = append(all, c.vote(v.Ballot, e))
		}
	}
	return value.Tuple(all...)
}

func (c *Config) vote(b paxos.Ballot, e multipaxos.Entry) value.Value {
	return value.RecordOf("ballot", c.ballot(b), "origin", c.ballot(e.Ballot), "value", number(e.Data), "roster", rosterOf(e))
}

func (c *Config) entries(entries []multipaxos.Entry) value.Value {
	return specmap.Tuple(entries, func(e multipaxos.Entry) value.Value {
		return value.RecordOf("origin", c.ballot(e.Ballot), "value", number(e.Data), "roster", rosterOf(e))
	})
}

func (c *Config) proposals(n *multipaxos.Node) value.Value {
	return specmap.Tuple(n.Proposals(), func(p multipaxos.Proposal) value.Value {
		return value.RecordOf("index", value.Number(p.Index), "ballot", c.ballot(Ballot(p.Round, n.ID())), "id", value.Number(p.ID))
	})
}

// written returns the last slot for which a leader has asked for votes.
func written(n *multipaxos.Node) uint64 { return cmp.Or(n.Stop(), n.Written()) }

// tally returns the acceptors that a leader has counted for each slot.
func tally(n *multipaxos.Node) value.Value {
	all := make([]value.Value, written(n)-n.Chosen())
	for i := range all {
		all[i] = value.Numbers(n.Accepted(n.Chosen() + uint64(i) + 1))
	}
	return value.Tuple(all...)
}

func (c *Config) waiting(reads []multipaxos.PendingRead) value.Value {
	return specmap.Tuple(reads, func(r multipaxos.PendingRead) value.Value {
		return value.RecordOf("id", value.Number(c.script.ReadOf(r.ID)), "from", value.Number(r.From), "index", value.Number(r.Index), "round", value.Number(r.Round))
	})
}

func progress(n *multipaxos.Node) value.Value {
	var all []value.Pair
	for f := range n.Followers() {
		all = append(all, value.Pair{Key: value.Number(f.ID), Value: value.RecordOf(
			"sending", value.String(f.Sending.String()), "match", value.Number(f.Match), "next", value.Number(f.Next), "told", value.Number(f.Told),
			"round", value.Number(f.Round), "active", value.Bool(f.Active), "late", value.Bool(f.Late), "offset", value.Number(f.Offset),
			"paused", value.Bool(f.Paused), "stalled", value.Bool(f.Stalled), "life", value.Number(f.Life), "goal", value.Number(f.Goal))})
	}
	return value.Function(all...)
}

func snapshot(s machine.Blob) value.Value {
	return value.RecordOf("index", value.Number(s.Index), "handle", value.Number(s.Handle))
}

func incoming(i multipaxos.Incoming) value.Value {
	return value.RecordOf("snapshot", snapshot(i.Snapshot), "offset", value.Number(i.Offset))
}

func (c *Config) disk(s *multipaxos.Storage) value.Value {
	return value.RecordOf("promised", c.ballot(s.Promised()), "chosen", value.Number(s.Chosen()), "snapshot", snapshot(s.Snapshot()),
		"base", value.Number(s.Base()), "log", c.log(s.Base(), s.Votes()), "incoming", incoming(s.Incoming()),
		"snapshotRoster", encodedRoster(s.SnapshotRoster()), "life", value.Number(s.Life()))
}
