package kvtest

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/tla/value"
)

// abstraction returns the refinement map from worlds to states of spec/kv/KV.tla.
// It takes each state from its answers, and a snapshot is the state that is
// restored from it. The messages with the log follow from the log.
func abstraction() *explore.Abstraction {
	variables := []explore.Variable{
		{Name: "replica", Of: explore.OfNodes}, {Name: "disk", Of: explore.OfNodes, Element: 1}, {Name: "offered", Of: explore.UnionOfNodes, Element: 2},
		{Name: "log"}, {Name: "history", Element: 1}, {Name: "read", Element: 2}, {Name: "watch", Element: 3}, {Name: "crashes", Element: 4},
	}
	return &explore.Abstraction{Spec: "KV", Node: nodeValue, Ghost: ghostValue, Variables: variables, Join: explore.Join(variables)}
}

func nodeValue(n *explore.Node, inbox explore.Inbox) value.Value {
	r := &replica{applied: -1, state: kv.NewState()} // down
	if n.Up() {
		r = nodeOf(n).replica
	}
	disk := []Snapshot{*n.Durable.(*Snapshot)}
	for _, batch := range n.Unsynced {
		disk = append(disk, batch.Records[0].(Snapshot))
	}
	var offered []Snapshot
	for i := range inbox.Len() {
		if s, is := inbox.At(i).Message.(Snapshot); is {
			offered = append(offered, s)
		}
	}
	snapshot := func(s Snapshot) value.Value { return replicaValue(restored(nil, s)) }
	return value.Tuple(replicaValue(r), specmap.Tuple(disk, snapshot), specmap.Set(offered, snapshot))
}

func replicaValue(r *replica) value.Value {
	now := r.get(0)
	older := slices.DeleteFunc(pairsOf(r.get(now.Compacted)), func(p kv.Pair) bool { return p.ModRevision >= now.Compacted })
	changes := pairsOf(r.state.Changes(kv.Changes{Span: everything, From: now.Compacted}))
	return value.RecordOf("applied", value.Number(r.applied), "state", value.RecordOf(
		"tick", value.Number(now.Tick), "revision", value.Number(now.Revision), "compacted", value.Number(now.Compacted),
		"older", pairsValue(older), "changes", specmap.Tuple(changes, pairValue),
		"renewed", value.Number(r.renewed()), "attached", specmap.Set(r.state.LeaseKeys(lease), keyValue)))
}

func keyValue(key string) value.Value { return value.Number(slices.Index([]string{a, b}, key) + 1) }

// textValue returns the number in a value, 0 for that of a deletion.
func textValue(text string) value.Value { return value.Number(must(strconv.Atoi("0" + text))) }

func pairValue(p kv.Pair) value.Value {
	return value.RecordOf("key", keyValue(p.Key), "value", textValue(p.Value), "create", value.Number(p.CreateRevision),
		"mod", value.Number(p.ModRevision), "version", value.Number(p.Version), "leased", value.Bool(p.Lease != 0))
}

func pairsValue(pairs []kv.Pair) value.Value { return specmap.Set(pairs, pairValue) }

func ghostValue(clients explore.Ghost, crashes int) value.Value {
	g := clients.(*ghost)
	log := specmap.Each(g.log, func(e entry) value.Value {
		return value.RecordOf("command", commandValue(e.command), "outcome", value.String(outcomes[e.outcome]), "revision", value.Number(e.revision))
	})
	read := value.RecordOf("is", value.String("idle"))
	if g.asked {
		read = value.RecordOf("is", value.String("asked"), "index", value.Number(g.index))
	} else if g.read.outcome == kv.Done {
		read = value.RecordOf("is", value.String("answered"), "revision", value.Number(g.read.revision), "pairs", pairsValue(g.read.pairs))
	}
	told := specmap.Each(g.changes, func(c kv.Change) value.Value { return pairsValue(c.Pairs) })
	watch := value.RecordOf("from", value.Number(g.from), "next", value.Number(g.next), "told", value.Tuple(told...))
	return value.Tuple(value.Tuple(log...), specmap.Tuple(g.history, pairsValue), read, watch, value.Number(crashes))
}

func commandValue(encoded string) value.Value {
	c := must(kv.DecodeCommand(encoded))
	switch do := c.Do.(type) {
	case *kv.Txn:
		conditions := specmap.Each(do.If, func(c kv.Condition) value.Value {
			return value.RecordOf("key", keyValue(c.Key), "mod", value.Number(c.Number))
		})
		return specmap.Kind("txn", "if", value.Set(conditions...), "then", specmap.Tuple(do.Then, opValue), "else", specmap.Tuple(do.Else, opValue))
	case kv.Compact:
		return specmap.Kind("compact", "revision", value.Number(do.Revision))
	case kv.Grant:
		return specmap.Kind("grant")
	case kv.Renew:
		return specmap.Kind("renew")
	case kv.Revoke:
		return specmap.Kind("revoke")
	}
	return specmap.Kind("pass", "seen", value.Number(c.Seen))
}

func opValue(o kv.Op) value.Value {
	if o.Kind == kv.KindPut {
		return specmap.Kind("put", "key", keyValue(o.Key), "value", textValue(o.Value), "leased", value.Bool(o.Lease != 0))
	}
	keys := slices.DeleteFunc([]string{a, b}, func(key string) bool { return !o.Contains(key) })
	return specmap.Kind("delete", "keys", specmap.Set(keys, keyValue))
}
