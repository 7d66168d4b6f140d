package twopcmodel

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
)

// Abstraction returns the refinement map from global states of one coordinator
// and an unreliable network to states of spec/twopc/TwoPhaseCommit.tla. It
// leaves out timers, the work of branches and the effects that wait for the
// disk: they follow from the rest of the state.
func Abstraction() *explore.Abstraction {
	return &explore.Abstraction{
		Spec: "TwoPhaseCommit",
		Node: func(n *explore.Node, inbox explore.Inbox) value.Value {
			if _, ok := n.Durable.(*twopc.CoordinatorStorage); ok {
				return value.Tuple(coordinatorValue(n), coordinatorDisk(n), unsynced(n), specmap.Inbox(inbox, messageValue))
			}
			return value.Tuple(participantValue(n), participantDisk(n), unsynced(n), specmap.Inbox(inbox, messageValue))
		},
		Ghost: func(g explore.Ghost, crashes int) value.Value {
			ghost := g.(*Ghost)
			return value.Tuple(clients(ghost), applied(ghost), forgets(ghost), value.Int(int64(crashes)))
		},
		Variables: variables,
		Join:      explore.Join(variables),
	}
}

// variables says of which parts of the world the specification's variables are
// made. The first node is the coordinator, the others are the participants.
var variables = []explore.Variable{ // by name
	{Name: "applied", Of: explore.OfGhost, Element: 1},
	{Name: "client", Of: explore.OfGhost, Element: 0},
	{Name: "coord", Of: explore.OfNode, Element: 0},
	{Name: "coordDisk", Of: explore.OfNode, Element: 1},
	{Name: "coordUnsynced", Of: explore.OfNode, Element: 2},
	{Name: "crashes", Of: explore.OfGhost, Element: 3},
	{Name: "forgets", Of: explore.OfGhost, Element: 2},
	{Name: "messages", Of: explore.UnionOfNodes, Element: 3},
	{Name: "part", Of: explore.OfNodes, Element: 0, Node: 1},
	{Name: "partDisk", Of: explore.OfNodes, Element: 1, Node: 1},
	{Name: "partUnsynced", Of: explore.OfNodes, Element: 2, Node: 1},
}

var down = value.RecordOf("up", value.Bool(false))

func coordinatorValue(n *explore.Node) value.Value {
	if !n.Up() {
		return down
	}
	c := CoordinatorOf(n)
	var txns []value.Pair
	for _, t := range c.Transactions() {
		txns = append(txns, value.Pair{Key: txn(t.Txn), Value: value.RecordOf(
			"phase", value.String(t.Phase.String()), "client", value.Number(t.Request),
			"waiting", value.Numbers(t.Waiting), "yes", value.Numbers(t.Yes), "acked", value.Numbers(t.Acked))})
	}
	return value.RecordOf("up", value.Bool(true), "epoch", value.Number(c.Epoch()), "ready", value.Bool(c.Ready()),
		"next", value.Number(c.Next()), "txns", value.Function(txns...), "ended", value.Function(ended(c)...))
}

// ended returns how the transactions of the coordinator's epoch have ended.
func ended(c *twopc.Coordinator) []value.Pair {
	var all []value.Pair
	for n := uint64(1); n < c.Next(); n++ {
		t := twopc.Txn{Coordinator: c.ID(), Epoch: c.Epoch(), Number: n}
		if outcome := c.Outcome(t); c.Phase(t) == twopc.Absent && outcome != twopc.OutcomeUnknown {
			all = append(all, value.Pair{Key: txn(t), Value: value.String(telling(outcome).String())})
		}
	}
	return all
}

func coordinatorDisk(n *explore.Node) value.Value {
	storage := n.Durable.(*twopc.CoordinatorStorage)
	commits := specmap.Function(storage.Commits(), func(r twopc.CommitRecord) (k, v value.Value) { return txn(r.Txn), value.Numbers(r.Yes) })
	return value.RecordOf("epoch", value.Number(storage.Epoch()), "commits", commits)
}

func participantValue(n *explore.Node) value.Value {
	if !n.Up() {
		return down
	}
	return value.RecordOf("up", value.Bool(true), "branches", specmap.Function(ParticipantOf(n).Branches(), func(b twopc.Branch) (k, v value.Value) {
		return txn(b.Txn), value.RecordOf("state", value.String(b.State.String()), "readOnly", value.Bool(b.ReadOnly), "peers", value.Numbers(b.Peers))
	}))
}

func participantDisk(n *explore.Node) value.Value {
	return specmap.Function(n.Durable.(*twopc.ParticipantStorage).Branches(), func(b twopc.Branch) (k, v value.Value) {
		return txn(b.Txn), value.RecordOf("state", value.String(b.State.String()), "peers", value.Numbers(b.Peers))
	})
}

// unsynced returns the records in flight, oldest first.
func unsynced(n *explore.Node) value.Value {
	var records []value.Value
	for _, batch := range n.Unsynced {
		for _, r := range batch.Records {
			records = append(records, recordValue(r))
		}
	}
	return value.Tuple(records...)
}

func recordValue(r machine.Record) value.Value {
	kind := func(name string, t twopc.Txn, more ...any) value.Value {
		return specmap.Kind(name, append(more, "txn", txn(t))...)
	}
	switch r := r.(type) {
	case twopc.EpochRecord:
		return value.RecordOf("kind", value.String("epoch"), "epoch", value.Number(r.Epoch))
	case twopc.CommitRecord:
		return kind("commit", r.Txn, "yes", value.Numbers(r.Yes))
	case twopc.EndRecord:
		return kind("end", r.Txn)
	case twopc.PreparedRecord:
		return kind("prepared", r.Txn, "peers", value.Numbers(r.Peers))
	case twopc.CommittedRecord:
		return kind("committed", r.Txn)
	case twopc.AbortedRecord:
		return kind("aborted", r.Txn)
	case twopc.ForgottenRecord:
		return kind("forgotten", r.Txn)
	}
	panic("twopctest: an unknown record, " + r.String())
}

func messageValue(e explore.Envelope) value.Value {
	message := func(name string, t twopc.Txn, more ...any) value.Value {
		return specmap.Envelope(e)(name, append(more, "txn", txn(t))...)
	}
	switch m := e.Message.(type) {
	case twopc.Prepare:
		return message("prepare", m.Txn, "participants", value.Numbers(m.Participants))
	case twopc.Vote:
		return message("vote", m.Txn, "vote", value.String(votes[m.Choice]))
	case twopc.Decision:
		return message("decision", m.Txn, "decision", value.String(m.Outcome.String()))
	case twopc.Ack:
		return message("ack", m.Txn)
	case twopc.Inquiry:
		return message("inquiry", m.Txn)
	}
	panic("twopctest: an unknown message, " + e.Message.String())
}

var votes = [...]string{twopc.No: "no", twopc.Yes: "yes", twopc.ReadOnly: "readonly"}

func clients(g *Ghost) value.Value {
	all := make([]value.Value, len(g.Clients))
	for k, c := range g.Clients {
		t := value.Tuple()
		if c.Txn.Number != 0 {
			t = txn(c.Txn)
		}
		all[k] = value.RecordOf("txn", t, "enlisted", value.Numbers(c.Enlisted), "asked", value.Bool(c.Asked), "told", value.String(c.Told.String()))
	}
	return value.Tuple(all...)
}

// String returns what was told, in the words of the specification.
func (t Telling) String() string {
	return [...]string{"none", "aborted", "committed", "both", "unknown"}[t]
}

func applied(g *Ghost) value.Value {
	all := make([]value.Value, len(g.Applications))
	for i := range g.Applications {
		var ends []value.Pair
		for _, end := range g.Applications[i].Ends {
			var outcomes []value.Value
			if end.Told&ToldCommit != 0 {
				outcomes = append(outcomes, value.String("commit"))
			}
			if end.Told&ToldAbort != 0 {
				outcomes = append(outcomes, value.String("abort"))
			}
			ends = append(ends, value.Pair{Key: txn(end.Txn), Value: value.Set(outcomes...)})
		}
		all[i] = value.Function(ends...)
	}
	return value.Tuple(all...)
}

func forgets(g *Ghost) value.Value {
	var all []value.Value
	for i := range g.Applications {
		for _, t := range g.Applications[i].Forgotten {
			all = append(all, value.Tuple(value.Number(machine.NodeID(i+1)), txn(t)))
		}
	}
	return value.Set(all...)
}

// txn leaves out the coordinator, because there is only one.
func txn(t twopc.Txn) value.Value { return value.Tuple(value.Number(t.Epoch), value.Number(t.Number)) }
