package paxoscommittest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// abstraction returns the refinement map from worlds with one coordinator to
// states of spec/paxoscommit/PaxosCommit.tla. It leaves out timers, the work of
// branches, their locks, stamps, and the answers to Enlist and Forget: they
// follow from the rest of the state.
func abstraction(p *paxoscommit.Protocol) *explore.Abstraction {
	return specmap.New("PaxosCommit", "node disk unsynced messages", "client applied crashes",
		func(n *explore.Node, inbox explore.Inbox) value.Value {
			messages := specmap.Inbox(inbox, func(e explore.Envelope) value.Value { return message(e.From, e.To, e.Message) })
			return value.Tuple(nodeValue(p, n), disk(storage(n)), unsynced(n), messages)
		},
		func(g explore.Ghost, crashes int) value.Value {
			all := g.(*Ghost).Clients
			return value.Tuple(specmap.Tuple(all, client), applied(all), value.Int(int64(crashes)))
		})
}

var (
	noTxn   = value.Tuple()
	nothing = value.Int(0)
)

// txn leaves out the coordinator, because there is only one.
func txn(t twopc.Txn) value.Value {
	if t.Number == 0 {
		return noTxn
	}
	return value.Tuple(value.Number(t.Epoch), value.Number(t.Number))
}

func ballot(b paxos.Ballot) value.Value {
	return value.Tuple(value.Number(b.Round), value.Number(b.Proposer))
}

func branch(state twopc.BranchState, readOnly bool, voters twopc.NodeSet) value.Value {
	return value.RecordOf("state", value.String(state.String()), "readOnly", value.Bool(readOnly), "voters", value.Numbers(voters))
}

func report(r paxoscommit.Report) value.Value {
	return value.RecordOf("promised", ballot(r.Promised), "accepted", ballot(r.Accepted), "voters", value.Numbers(r.Voters), "yes", value.Numbers(r.Yes))
}

func reports(all []paxoscommit.Report) value.Value {
	return specmap.Function(all, func(r paxoscommit.Report) (k, v value.Value) { return txn(r.Txn), report(r) })
}

// horizon returns the only horizon, or NoHorizon.
func horizon(all ...paxoscommit.Horizon) value.Value {
	if len(all) == 0 {
		return value.RecordOf("next", value.Tuple(nothing, nothing), "open", value.Set())
	}
	return value.RecordOf("next", txn(all[0].Next), "open", specmap.Set(all[0].Open, txn))
}

func nodeValue(p *paxoscommit.Protocol, n *explore.Node) value.Value {
	if !n.Up() {
		return value.RecordOf("up", value.Bool(false))
	}
	m := running(n)
	var outcomes []value.Pair
	for t := m.Next(); t.Number > 1; {
		if t.Number--; m.Phase(t) == paxoscommit.Absent {
			outcomes = append(outcomes, value.Pair{Key: txn(t), Value: value.String(m.Outcome(t).String())})
		}
	}
	return value.RecordOf("up", value.Bool(true), "next", txn(m.Next()), "outcomes", value.Function(outcomes...),
		"txns", specmap.Function(m.Transactions(), func(t paxoscommit.Transaction) (k, v value.Value) {
			return txn(t.Txn), value.RecordOf("phase", value.String(t.Phase.String()), "voters", value.Numbers(t.Voters))
		}),
		"branches", specmap.Function(m.Branches(), func(b paxoscommit.Branch) (k, v value.Value) {
			return txn(b.Txn), branch(b.State, b.ReadOnly, b.Voters)
		}),
		"leads", specmap.Function(m.Leads(), func(l paxoscommit.Lead) (k, v value.Value) {
			return txn(l.Txn), value.RecordOf("client", value.Number(l.Request), "ballot", ballot(l.Ballot), "proposing", value.Bool(l.Proposing),
				"heard", value.Numbers(p.Quorums().Nodes(l.Heard)), "accepted", ballot(l.Accepted), "voters", value.Numbers(l.Voters),
				"yes", value.Numbers(l.Yes), "outbid", value.Number(l.Outbid), "backoff", value.Number(l.Backoff))
		}),
		"round", value.Number(m.Round()), "reports", reports(m.Reports()), "horizon", horizon(m.Horizons()...))
}

func disk(s *paxoscommit.Storage) value.Value {
	return value.RecordOf("epoch", value.Number(s.Epoch()), "round", value.Number(s.Round()),
		"open", specmap.Function(s.Open(), func(r paxoscommit.VotersRecord) (k, v value.Value) { return txn(r.Txn), value.Numbers(r.Voters) }),
		"branches", specmap.Function(s.Branches(), func(b twopc.Branch) (k, v value.Value) { return txn(b.Txn), branch(b.State, false, b.Peers) }),
		"reports", reports(s.Reports()), "horizon", horizon(s.Horizons()...))
}

func unsynced(n *explore.Node) value.Value {
	return specmap.Tuple(n.Unsynced, func(b explore.Batch) value.Value {
		effects := specmap.Each(b.Sends, func(s machine.Send) value.Value { return message(n.ID, s.To, s.Message) })
		for _, r := range b.Replies {
			if _, is := r.Result.(twopc.Forgotten); !is {
				effects = append(effects, message(n.ID, machine.NodeID(r.ID), r.Result))
			}
		}
		for _, a := range b.Applies {
			effects = append(effects, message(n.ID, n.ID, a.Command))
		}
		return value.RecordOf("records", specmap.Tuple(b.Records, record), "effects", value.Set(effects...))
	})
}

func record(r machine.Record) value.Value {
	of := func(kind string, t twopc.Txn, v value.Value) value.Value {
		return value.RecordOf("kind", value.String(kind), "txn", txn(t), "value", v)
	}
	switch r := unstamped(r).(type) {
	case paxoscommit.EpochRecord:
		return of("epoch", twopc.Txn{}, value.Number(r.Epoch))
	case paxoscommit.RoundRecord:
		return of("round", twopc.Txn{}, value.Number(r.Round))
	case paxoscommit.VotersRecord:
		return of("voters", r.Txn, value.Numbers(r.Voters))
	case paxoscommit.EndRecord:
		return of("end", r.Txn, nothing)
	case twopc.PreparedRecord:
		return of("branch", r.Txn, branch(twopc.BranchPrepared, false, r.Peers))
	case twopc.CommittedRecord:
		return of("branch", r.Txn, branch(twopc.BranchCommitted, false, nil))
	case twopc.AbortedRecord:
		return of("branch", r.Txn, branch(twopc.BranchAborted, false, nil))
	case twopc.ForgottenRecord:
		return of("forgotten", r.Txn, nothing)
	case paxoscommit.Report:
		return of("report", r.Txn, report(r))
	case paxoscommit.Horizon:
		return of("horizon", twopc.Txn{}, horizon(r))
	}
	return value.String(r.String()) // the specification has no such record
}

// message returns a message, or an answer or a command that waits for the disk.
func message(from, to machine.NodeID, m machine.Data) value.Value {
	of := func(kind string, t twopc.Txn, body value.Value) value.Value {
		return value.RecordOf("type", value.String(kind), "from", value.Number(from), "to", value.Number(to), "txn", txn(t), "body", body)
	}
	empty := value.RecordOf("nothing", nothing)
	outcome := func(what string) value.Value { return value.RecordOf("outcome", value.String(what)) }
	switch m := unstamped(m).(type) {
	case paxoscommit.Prepare:
		return of("prepare", m.Txn, value.RecordOf("voters", value.Numbers(m.Voters)))
	case paxoscommit.Vote:
		return of("vote", m.Txn, value.RecordOf("voters", value.Numbers(m.Voters)))
	case paxoscommit.Claim:
		return of("claim", m.Txn, value.RecordOf("ballot", ballot(m.Ballot)))
	case paxoscommit.Proposal:
		return of("proposal", m.Txn, value.RecordOf("ballot", ballot(m.Ballot), "voters", value.Numbers(m.Voters), "yes", value.Numbers(m.Yes)))
	case paxoscommit.Report:
		return of("report", m.Txn, report(m))
	case paxoscommit.Gone:
		return of("gone", m.Txn, empty)
	case paxoscommit.Inquiry:
		return of("inquiry", twopc.Txn{}, empty)
	case paxoscommit.Horizon:
		return of("horizon", twopc.Txn{}, horizon(m))
	case twopc.Decision:
		return of("decision", m.Txn, outcome(m.Outcome.String()))
	case twopc.Ack:
		return of("ack", m.Txn, empty)
	case twopc.Began:
		return of("answer", m.Txn, outcome("began"))
	case twopc.CommitBranch:
		return of("command", m.Txn, outcome("commit"))
	}
	return value.String(m.String()) // the specification has no such effect
}

func client(c Client) value.Value {
	var told []value.Value
	for outcome, is := range c.Told {
		if is {
			told = append(told, value.String(twopc.Outcome(outcome).String()))
		}
	}
	return value.RecordOf("began", value.Bool(c.Began), "txn", txn(c.Txn), "enlisted", value.Numbers(c.Enlisted), "asked", value.Bool(c.Asked),
		"resolved", value.Numbers(c.Resolved), "forgotten", value.Numbers(c.Forgotten), "told", value.Set(told...))
}

func applied(clients []Client) value.Value {
	var all []value.Value
	for i := range clients {
		c := &clients[i]
		for outcome, nodes := range []twopc.NodeSet{twopc.Aborted: c.Aborted, twopc.Committed: c.Committed} {
			for _, id := range nodes {
				all = append(all, value.Tuple(value.Number(id), txn(c.Txn), value.String(twopc.Outcome(outcome).String())))
			}
		}
	}
	return value.Set(all...)
}
