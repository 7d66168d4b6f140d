package eventualtest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// planted returns bugs, at least one for each property.
func planted() []evidence.Planted {
	return []evidence.Planted{
		{Name: "packets-leave-before-the-record-is-durable", Property: NothingIsLost, Sound: model("MCQuorum"), Bug: evidence.Hasty[eventual.Packet]()},
		{Name: "a-part-of-a-sweep-counts-as-the-whole", Property: NothingIsLost, Sound: model("MCPages"), Bug: onMessage(func(m eventual.Sums) eventual.Message {
			m.Children = m.Children[len(m.Children)-1:]
			return m
		})},
		{Name: "tombstones-are-acknowledged-and-not-kept", Property: NothingReturns, Sound: deletion, Bug: onMessage(func(m eventual.Put) eventual.Message {
			if len(m.Entry.Siblings) == 0 {
				m.Entry.Seen = eventual.Dots{}
			}
			return m
		})},
		{Name: "a-read-ignores-what-others-have", Property: ReadsSeeWrites, Sound: model("MCQuorum"), Bug: onMessage(func(m eventual.Got) eventual.Message {
			m.Entry = eventual.Entry{Key: m.Entry.Key}
			return m
		})},
		{Name: "repairs-are-acknowledged-and-not-made", Property: ReadsSeeReads, Sound: model("MCRepair"), Bug: onMessage(func(m eventual.Put) eventual.Message {
			if m.Request > 1 {
				m.Entry = eventual.Entry{Key: m.Entry.Key}
			}
			return m
		})},
		{Name: "owners-do-not-compare", Property: Converges, Sound: model("MCDelete"), Bug: evidence.WithoutTimers(func(machine.Timer) bool { return true })},
		{Name: "hints-are-never-dropped", Property: HintsGo, Sound: model("MCStandIn"), Bug: onMessage(func(m eventual.Done) eventual.Message {
			m.Sweep.Start = eventual.Sum{}
			return m
		})},
		{Name: "acknowledgements-name-no-request", Property: RequestsEnd, Sound: deletion, Bug: onMessage(func(eventual.Ack) eventual.Message { return eventual.Ack{} })},
	}
}

// deletion makes a system in which two nodes acknowledge a value and its deletion.
func deletion() (*explore.System, error) {
	return System(Config{Nodes: 2, N: 2, R: 1, W: 2, InFlight: 1, Converges: true, Ops: []Op{put(1), read(1).after(1), remove(1, 2)}})
}

// onMessage changes messages of one type before a node sees them.
func onMessage[M eventual.Message](change func(M) eventual.Message) evidence.Disguise {
	return evidence.OnReceive(func(p eventual.Packet) eventual.Packet {
		changed := eventual.Packet{Epoch: p.Epoch}
		for _, m := range p.Messages {
			if one, is := m.(M); is {
				m = change(one)
			}
			changed.Messages = append(changed.Messages, m)
		}
		return changed
	})
}
