package shardtest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
)

// abstraction returns the refinement map from worlds to states of
// spec/shard/Shard.tla.
func (c *Config) abstraction(nodes []machine.NodeID) *explore.Abstraction {
	clients := len(c.Programs)
	return &explore.Abstraction{
		Spec: "Shard",
		Node: func(n *explore.Node, inbox explore.Inbox) value.Value {
			if int(n.ID) <= clients {
				return value.Tuple(c.driverValue(clientOf(n)), channels(nodes, inbox))
			}
			return value.Tuple(c.shardValue(n.Innermost().(*Shard)), channels(nodes, inbox))
		},
		Ghost: func(ghost explore.Ghost, crashes int) value.Value {
			g := ghost.(*Ghost)
			var after []value.Pair
			for _, t := range g.began.members() {
				after = append(after, value.Pair{Key: value.Number(t), Value: value.Numbers(g.after[t-1].members())})
			}
			return value.Tuple(value.Function(after...), value.Number(crashes), value.Numbers(g.returned.members()))
		},
		Join: func(parts []value.Value, ghost value.Value) value.State {
			of := func(from, to, element int) value.Value {
				return function(nodes[from:to], func(i int) value.Value { return parts[from+i].Element(element) })
			}
			return value.NewState( // by name
				value.Field{Name: "after", Value: ghost.Element(0)},
				value.Field{Name: "crashes", Value: ghost.Element(1)},
				value.Field{Name: "driver", Value: of(0, clients, 0)},
				value.Field{Name: "returned", Value: ghost.Element(2)},
				value.Field{Name: "sent", Value: of(0, len(nodes), 1)},
				value.Field{Name: "shard", Value: of(clients, len(nodes), 0)},
			)
		},
	}
}

// function returns the function from each node to the value for its place.
func function(nodes []machine.NodeID, of func(i int) value.Value) value.Value {
	pairs := make([]value.Pair, len(nodes))
	for i, id := range nodes {
		pairs[i] = value.Pair{Key: value.Number(id), Value: of(i)}
	}
	return value.Function(pairs...)
}

func shardNumber(shard int) value.Value { return value.Number(nodeOf(shard)) }

func keysOf(spans shard.Spans) (keys []int) {
	for span := range spans.All() {
		keys = append(keys, number(span.Key))
	}
	return keys
}

func footprint(reads, writes []int) value.Value {
	return value.RecordOf("reads", value.Numbers(reads), "writes", value.Numbers(writes))
}

func (c *Config) shardValue(s *Shard) value.Value {
	claims := slices.Repeat([]value.Value{footprint(nil, nil)}, len(c.Programs))
	for _, claim := range s.state.Claims() {
		claims[claim.ID.Number-1] = footprint(keysOf(claim.Reads), keysOf(claim.Writes))
	}
	log := specmap.Each(s.log, func(e entry) value.Value {
		return value.RecordOf("by", value.Number(e.by), "keys", value.Numbers(e.keys), "era", value.Number(e.era))
	})
	branches := specmap.Each(s.state.Branches(), func(b shard.Branch) value.Value {
		return value.RecordOf("txn", txnValue(b.Txn), "part", partValue(&b.Part), "era", value.Number(b.Era))
	})
	decided := specmap.Each(s.state.Decisions(), func(d shard.Decided) value.Value {
		return value.RecordOf("txn", txnValue(d.Txn), "era", value.Number(d.Era), "shards", specmap.Set(d.Shards, shardNumber))
	})
	return value.RecordOf("log", value.Tuple(log...), "era", value.Number(s.state.Era()), "claims", value.Tuple(claims...),
		"branches", value.Set(branches...), "epoch", value.Number(s.state.Epoch()), "decided", value.Set(decided...), "helping", value.Number(s.helping))
}

func (c *Config) driverValue(client *Client) value.Value {
	d := &client.driver
	stage := d.Stage.String()
	if client.gaveUp {
		stage = "gone"
	} else if !client.began {
		stage = "idle"
	}
	var seen, reads, writes []int
	var claimed []value.Value
	revisions := make([]value.Pair, c.Shards)
	for i := range revisions {
		revisions[i] = value.Pair{Key: shardNumber(i), Value: value.Number(0)}
	}
	for i := range d.Visits {
		v := &d.Visits[i]
		seen, revisions[v.Shard].Value = append(seen, keysOf(v.Seen.Spans)...), value.Number(v.Seen.Revision)
		reads, writes = append(reads, keysOf(v.Touched.Reads)...), append(writes, keysOf(v.Touched.Writes)...)
		if v.Claimed {
			claimed = append(claimed, shardNumber(v.Shard))
		}
	}
	answers := specmap.Each(client.answers, func(a *shard.Answer) value.Value {
		if a == nil {
			return value.RecordOf("outcome", value.String("none"))
		}
		return answerValue(a)
	})
	var values []int
	if d.Get.Key != "" { // otherwise Result is that of the commit
		values = valuesOf(d.Result)
	}
	more := specmap.Tuple(d.MoreKeys, func(key string) value.Value { return value.Number(number(key)) })
	return value.RecordOf("stage", value.String(stage), "again", value.Bool(d.Again), "era", value.Number(d.Era), "reached", value.Number(d.Reached),
		"seen", value.Numbers(seen), "revision", value.Function(revisions...), "touched", footprint(reads, writes), "claimed", value.Set(claimed...),
		"key", value.Number(number(d.Get.Key)), "more", more, "values", specmap.Tuple(values, value.Number[int]),
		"epoch", value.Number(d.Epoch), "known", value.Number(client.known),
		"requests", requestsValue(d.Requests), "answers", value.Tuple(answers...), "owed", requestsValue(d.Owed), "saw", specmap.Tuple(client.saw, value.Number[int]))
}

// channels returns the messages on their way from each node.
func channels(nodes []machine.NodeID, inbox explore.Inbox) value.Value {
	return function(nodes, func(from int) value.Value {
		var messages []value.Value
		for i := range inbox.Len() {
			if e := inbox.At(i); e.From == nodes[from] {
				switch m := e.Message.(type) {
				case Ask:
					messages = append(messages, commandValue(m.Command))
				case Told:
					messages = append(messages, answerValue(&m.Answer))
				}
			}
		}
		return value.Tuple(messages...)
	})
}

// answerValue leaves out the revision of a commit, which follows from the log.
func answerValue(a *shard.Answer) value.Value {
	revision, read := a.Keys.Revision, -1
	if a.Epoch != 0 {
		revision = 0
	} else if len(a.Keys.Results) > 0 {
		read = valuesOf(a.Keys)[0]
	}
	return value.RecordOf("outcome", value.String(a.Outcome.String()), "era", value.Number(a.Era), "epoch", value.Number(a.Epoch),
		"revision", value.Number(revision), "value", value.Number(read), "sends", requestsValue(a.Sends))
}

func requestsValue(all []shard.Request) value.Value {
	return specmap.Tuple(all, func(r shard.Request) value.Value {
		return value.RecordOf("to", shardNumber(r.Shard), "command", commandValue(r.Command))
	})
}

func txnValue(t twopc.Txn) value.Value {
	return value.RecordOf("home", shardNumber(shard.OfNode(t.Coordinator)), "epoch", value.Number(t.Epoch), "id", value.Number(t.Number))
}

func partValue(p *shard.Part) value.Value {
	return value.RecordOf("id", value.Number(p.ID.Number), "reads", value.Numbers(keysOf(p.Seen.Spans)), "revision", value.Number(p.Seen.Revision), "writes", value.Numbers(writesOf(p)))
}

func typed(kind string, fields ...any) value.Value {
	return value.RecordOf(append(fields, "type", value.String(kind))...)
}

func commandValue(command shard.Command) value.Value {
	switch c := command.(type) {
	case shard.Look:
		return typed("look", "reads", value.Numbers(keysOf(c.Seen.Spans)), "revision", value.Number(c.Seen.Revision), "key", value.Number(number(c.Get.Key)))
	case shard.Recall:
		return typed("recall", "key", value.Number(number(c.Span.Key)), "era", value.Number(c.Era))
	case shard.Advance:
		return typed("advance", "era", value.Number(c.Era))
	case shard.Claim:
		return typed("claim", "id", value.Number(c.ID.Number), "reads", value.Numbers(keysOf(c.Reads)), "writes", value.Numbers(keysOf(c.Writes)))
	case shard.Wait:
		return typed("wait", "id", value.Number(c.ID.Number))
	case shard.Release:
		return typed("release", "id", value.Number(c.ID.Number))
	case shard.Prepare:
		return typed("prepare", "txn", txnValue(c.Txn), "part", partValue(&c.Part))
	case shard.Commit:
		var asked, yes []value.Value
		for _, v := range c.Votes {
			if asked = append(asked, shardNumber(v.Shard)); v.Yes {
				yes = append(yes, shardNumber(v.Shard))
			}
		}
		return typed("commit", "part", partValue(&c.Part), "asked", value.Set(asked...), "yes", value.Set(yes...), "epoch", value.Number(c.Epoch), "era", value.Number(c.Era))
	case shard.Deliver:
		switch m := c.Message.(type) {
		case twopc.Decision:
			return typed("decision", "txn", txnValue(m.Txn), "commit", value.Bool(m.Outcome == twopc.Committed), "era", value.Number(c.Era))
		case twopc.Inquiry:
			return typed("inquiry", "txn", txnValue(m.Txn), "from", shardNumber(c.From))
		case twopc.Ack:
			return typed("ack", "txn", txnValue(m.Txn), "from", shardNumber(c.From))
		}
	}
	return typed("unspecified")
}
