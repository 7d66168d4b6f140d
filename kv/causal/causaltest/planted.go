package causaltest

import (
	"slices"

	"github.com/tenet-go/tenet/clock"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/kv/causal"
	"github.com/tenet-go/tenet/machine"
)

// planted returns bugs, at least one for each property.
func planted() []evidence.Planted {
	// Node 2 answers a write of node 1, and a session reads both at node 3.
	chain := bounds.Bind(System, Config{
		Nodes: 3, Ops: []Op{{1, 1, Put, 1}, {1, 2, Put, 2}, {2, 3, Read, 2}, {2, 3, Read, 1}}, Links: []Link{{1, 2}, {2, 3}}, Gossips: []Link{},
	})
	// A session writes twice at node 1, and reads at node 2.
	moving := bounds.Bind(System, Config{Nodes: 2, Ops: []Op{{1, 1, Put, 1}, {1, 1, Put, 1}, {1, 2, Read, 1}}, Gossips: []Link{}})
	// Node 3 hears of node 1 only from node 2.
	relayed := bounds.Bind(System, Config{Nodes: 3, Ops: []Op{{1, 1, Put, 1}}, LogSize: 1, Links: []Link{{1, 2}, {2, 3}, {3, 2}}, Gossips: []Link{{3, 2}}})
	return []evidence.Planted{
		{Name: "updates-are-pushed-before-they-are-durable", Property: Durable, Sound: moving, Bug: evidence.Hasty[causal.Updates]()},
		{Name: "clients-are-told-before-the-write-is-durable", Property: Durable, Sound: moving, Bug: evidence.HastyReplies()},
		{Name: "updates-carry-no-dependencies", Property: Closed, Sound: chain, Bug: withoutDependencies()},
		{Name: "an-answer-is-read-before-its-question", Property: Consistent, Sound: chain, Bug: withoutDependencies()},
		{Name: "reads-ignore-the-session", Property: Consistent, Sound: moving, Bug: withoutSessions()},
		{Name: "updates-replace-nothing", Property: ValuesFollow, Sound: moving, Bug: evidence.OnReceive(func(m causal.Updates) causal.Updates {
			u := *m.List[0]
			u.Replaces = clock.Vector{}
			m.List = []*causal.Update{&u}
			return m
		})},
		{Name: "messages-grow", Property: Bounded, Sound: moving, Bug: evidence.OnOutput(func(out *machine.Output) {
			for i := range out.Sends {
				if m, is := out.Sends[i].Message.(causal.Updates); is {
					m.List = slices.Repeat(m.List, 2)
					out.Sends[i].Message = m
				}
			}
		})},
		{Name: "nodes-do-not-ask-third-parties", Property: Converges, Sound: relayed, Bug: evidence.WithoutTimers(func(machine.Timer) bool { return true })},
	}
}

func withoutDependencies() evidence.Disguise {
	return evidence.OnReceive(func(m causal.Updates) causal.Updates {
		m.After = clock.Vector{}
		return m
	})
}

func withoutSessions() evidence.Disguise {
	return evidence.OnRequest(func(r causal.Read) causal.Read { return causal.Read{Key: r.Key} })
}
