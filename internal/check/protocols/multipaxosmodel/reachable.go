package multipaxosmodel

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Situation is the name of a reachability goal.
type Situation string

// The reachability goals.
const (
	GapSeen           Situation = "a node has a vote after a slot without one"
	GapFilledSeen     Situation = "a leader fills a gap before an earlier leader's entry with a no-op"
	NoOpSeen          Situation = "a no-op is applied"
	TakenOverSeen     Situation = "a leader proposes the entry of another one"
	OverwritingSeen   Situation = "a vote takes the place of another one"
	NotAppliedSeen    Situation = "a client is told that its command is not applied"
	TwoLeadersSeen    Situation = "two nodes lead, in different ballots"
	ForwardedReadSeen Situation = "a follower's read is answered"
	InstalledSeen     Situation = "a snapshot of another node is installed"
	MoreSeen          Situation = "a promise needs several messages"
	SteppedDownSeen   Situation = "a leader has stepped down in its ballot"
	ChangedSeen       Situation = "a change is done"
	RemovedSeen       Situation = "a node knows that it is removed"
	JoinerLeadsSeen   Situation = "a node with new storage leads"
	SeatedSeen        Situation = "a node with new storage has a seat"
	StoppedSeen       Situation = "a leader has votes after the roster at which it stops"
	LeaseSeen         Situation = "a leader has a lease"
	InheritedSeen     Situation = "a leader has the command of another leader chosen"
	ReadInChangeSeen  Situation = "a read that began before new voters chose their first slot is answered"
)

var situations = map[Situation]func(w *explore.World) bool{
	GapSeen: props.SomeMachine(func(n *multipaxos.Node) bool {
		return slices.ContainsFunc(VotesOf(n.Base(), n.Votes()), func(v Vote) bool { return v.Ballot == paxos.Ballot{} })
	}),
	GapFilledSeen: props.SomeMachine(func(n *multipaxos.Node) bool {
		votes := VotesOf(n.Base(), n.Votes())
		filled := slices.IndexFunc(votes, func(v Vote) bool { return v.Ballot == n.Promised() && v.Entry.IsNoOp() })
		return n.Role() == multipaxos.Leader && filled >= 0 && slices.ContainsFunc(votes[filled:], func(v Vote) bool {
			return v.Ballot == n.Promised() && !v.Entry.IsNoOp() && v.Entry.Ballot.Proposer != n.ID()
		})
	}),
	NoOpSeen: func(w *explore.World) bool {
		log := &ghostOf(w).Order.Log
		for i := range log.Len() {
			if log.At(i).Internal {
				return true
			}
		}
		return false
	},
	TakenOverSeen: props.SomeMachine(func(n *multipaxos.Node) bool {
		return n.Role() == multipaxos.Leader && slices.ContainsFunc(VotesOf(n.Base(), n.Votes()), func(v Vote) bool {
			return v.Entry.Ballot.Proposer != n.ID() && !v.Entry.IsNoOp()
		})
	}),
	OverwritingSeen: func(w *explore.World) bool {
		for _, n := range w.Nodes {
			if !n.Up() {
				continue
			}
			for i, v := range VotesOf(StorageOf(n).Base(), StorageOf(n).Votes()) {
				slot := StorageOf(n).Base() + uint64(i) + 1
				now := VotesOf(NodeOf(n).Base(), NodeOf(n).Votes())
				if k := slot - NodeOf(n).Base() - 1; v.Ballot != (paxos.Ballot{}) && k < uint64(len(now)) && now[k].Entry != v.Entry {
					return true
				}
			}
		}
		return false
	},
	NotAppliedSeen: func(w *explore.World) bool { return ghostOf(w).Asked.Told(logmodel.ToldNotApplied) },
	TwoLeadersSeen: func(w *explore.World) bool {
		leaders := 0
		for _, n := range w.Nodes {
			if n.Up() && NodeOf(n).Role() == multipaxos.Leader {
				leaders++
			}
		}
		return leaders > 1
	},
	ForwardedReadSeen: someMessage(func(m multipaxos.ReadResponse) bool { return true }),
	InstalledSeen: func(w *explore.World) bool {
		return slices.ContainsFunc(w.Nodes, func(n *explore.Node) bool { h := StorageOf(n).Snapshot().Handle; return h != 0 && h != uint64(n.ID) })
	},
	ChangedSeen:     func(w *explore.World) bool { return slices.Contains(ghostOf(w).told, replog.Done.String()) },
	RemovedSeen:     props.SomeMachine(func(n *multipaxos.Node) bool { return n.Membership().Removed }),
	JoinerLeadsSeen: props.SomeMachine(func(n *multipaxos.Node) bool { return n.Role() == multipaxos.Leader && n.Life() != 0 }),
	SeatedSeen: props.SomeMachine(func(n *multipaxos.Node) bool {
		return slices.ContainsFunc(n.Roster().Seats, func(s multipaxos.Seat) bool { return s.Life != 0 })
	}),
	StoppedSeen: props.SomeMachine(func(n *multipaxos.Node) bool { return n.Stop() != 0 && n.Last() > n.Stop() }),
	LeaseSeen:   func(w *explore.World) bool { return slices.ContainsFunc(w.Nodes, hasLease) },
	MoreSeen:    someMessage(func(m multipaxos.Promise) bool { return m.More }),
	InheritedSeen: props.SomeMachine(func(n *multipaxos.Node) bool {
		return n.Role() == multipaxos.Leader && slices.ContainsFunc(VotesOf(n.Base(), n.Votes())[:n.Chosen()-n.Base()], func(v Vote) bool {
			return v.Ballot == n.Promised() && v.Entry.Ballot.Proposer != n.ID() && !v.Entry.IsNoOp() && !v.Entry.IsRoster()
		})
	}),
	ReadInChangeSeen: func(w *explore.World) bool {
		g := ghostOf(w)
		return slices.ContainsFunc(g.Asked.Reads, func(r logmodel.Read) bool {
			return len(r.Answers) > 0 && r.From > 0 && g.rosterOf(r.From+1).Index == r.From
		})
	},
	SteppedDownSeen: props.SomeMachine(func(n *multipaxos.Node) bool {
		return n.Role() == multipaxos.Follower && n.Promised().Proposer == n.ID() && len(n.Votes()) > 0
	}),
}

func someMessage[M any](is func(m M) bool) func(w *explore.World) bool {
	return func(w *explore.World) bool {
		return props.SomeMessage(w.Inboxes, func(_ explore.Envelope, m M) bool { return is(m) })
	}
}

// reachability returns the situations that must be seen within the bounds. If they
// were not seen, the safety properties would say little.
func reachability(c *Config) []explore.Property {
	var all []explore.Property
	add := func(name string, is func(w *explore.World) bool) { all = append(all, props.Goal(name, is)) }
	add("a node leads", props.SomeMachine(func(n *multipaxos.Node) bool { return n.Role() == multipaxos.Leader }))
	all = append(all, props.Goals(situations, slices.Compact(slices.Sorted(slices.Values(c.Reaches))))...)
	if c.Commands > 0 {
		add("a client is told that its command is applied", func(w *explore.World) bool { return ghostOf(w).Asked.Told(logmodel.ToldApplied) })
	}
	if c.Reads > 0 {
		add("a read is answered", func(w *explore.World) bool {
			return slices.ContainsFunc(ghostOf(w).Asked.Reads, func(r logmodel.Read) bool { return len(r.Answers) > 0 })
		})
	}
	return all
}
