package countertest

import (
	"github.com/tenet-go/tenet/counter"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
)

// Abstraction returns the refinement map from global states with an unreliable
// network to states of spec/counter/Counter.tla. It leaves out timers, which
// are always pending, and answers that wait for the disk: they follow from the
// records.
func Abstraction() *explore.Abstraction {
	return specmap.New("Counter", "up known disk unsynced messages", "asked told crashes",
		func(n *explore.Node, inbox explore.Inbox) value.Value {
			known := value.Function()
			if n.Up() {
				known = shares(nodeOf(n).Shares())
			}
			return value.Tuple(value.Bool(n.Up()), known, shares(storageOf(n).Shares()), unsynced(n), specmap.Inbox(inbox, message))
		},
		func(g explore.Ghost, crashes int) value.Value {
			asked := specmap.Where(g.(*Ghost).Requests, func(s Status) bool { return s != Waiting })
			told := specmap.Where(g.(*Ghost).Requests, func(s Status) bool { return s == Told })
			return value.Tuple(asked, told, value.Number(crashes))
		})
}

// shares returns a function from nodes to their shares.
func shares(all []counter.Share) value.Value {
	return specmap.Function(all, func(s counter.Share) (k, v value.Value) {
		t := s.Transfers
		if t == nil {
			t = &counter.Transfers{}
		}
		given := make([]value.Pair, len(t.Given))
		for i, g := range t.Given {
			given[i] = value.Pair{Key: value.Number(g.To.Node), Value: value.Number(g.Amount)}
		}
		var retired []value.Value
		for node := range t.Retired.All() {
			retired = append(retired, value.Number(node.Node))
		}
		heir := machine.NodeID(0)
		if t.Closed {
			heir = t.Heir.Node
		}
		return value.Number(s.Replica.Node), value.RecordOf(
			"version", value.Number(s.Version), "total", value.Number(s.Total), "retired", value.Set(retired...), "given", value.Function(given...), "heir", value.Number(heir))
	})
}

// unsynced returns the records in flight, oldest first, with the clients that
// wait for them.
func unsynced(n *explore.Node) value.Value {
	return specmap.Tuple(n.Unsynced, func(b explore.Batch) value.Value {
		client := machine.RequestID(0)
		for _, r := range b.Replies {
			client = r.ID
		}
		return value.RecordOf("shares", shares(b.Records[0].(counter.Known).Shares()), "client", value.Number(client))
	})
}

func message(e explore.Envelope) value.Value {
	if m, is := e.Message.(counter.Delta); is {
		return specmap.Envelope(e)("delta", "shares", shares(m.Shares()))
	}
	var versions []value.Pair
	for r, version := range e.Message.(counter.Digest).All() {
		versions = append(versions, value.Pair{Key: value.Number(r.Node), Value: value.Number(version)})
	}
	return specmap.Envelope(e)("digest", "versions", value.Function(versions...))
}
