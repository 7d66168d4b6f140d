package detectortest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
)

// Ghost looks at each step. It remembers only what is wrong, by the properties.
type Ghost struct {
	leaving []machine.NodeID
	// interval is the time between two probes.
	interval time.Duration
	// withdraws says that nodes may withdraw a suspicion by themselves.
	withdraws bool
	wrong     map[string]string
}

// Offers lets some members leave.
func (g *Ghost) Offers() []explore.Offer {
	offers := make([]explore.Offer, len(g.leaving))
	for i, id := range g.leaving {
		offers[i] = explore.Offer{Node: id, Request: machine.Request{ID: 1, Op: detector.Leave{}}}
	}
	return offers
}

// AppendTo implements explore.Ghost.
func (g *Ghost) AppendTo(b []byte) []byte {
	for _, p := range []string{NoReturn, ChangesAreTold, LivesAreDurable, PausesAccuseNobody} {
		b = append(append(b, g.wrong[p]...), 0)
	}
	return b
}

// Observe implements explore.Ghost.
func (g *Ghost) Observe(step *explore.Step) explore.Ghost {
	if !step.After.Up() {
		return g
	}
	wrong := map[string]string{}
	if why := undurable(step); why != "" {
		wrong[LivesAreDurable] = why
	}
	if step.Before.Up() && step.Event.Kind != explore.Tick {
		g.compare(step, wrong)
	}
	if len(wrong) == 0 {
		return g
	}
	next := *g
	next.wrong = wrong
	return &next
}

// undurable returns a message that names a life of its sender that is not in the
// storage, or "".
func undurable(step *explore.Step) string {
	life := step.After.Durable.(*detector.Storage).Life()
	for _, e := range step.Sends {
		for _, n := range newsOf(e.Message) {
			if n.ID == e.From && n.Incarnation.Life() > life {
				return fmt.Sprintf("node %d announces incarnation %d, but its storage has incarnation %d", e.From, n.Incarnation.Life(), life)
			}
		}
	}
	return ""
}

// compare compares what a node thought before a step with what it thinks after
// it.
func (g *Ghost) compare(step *explore.Step, wrong map[string]string) {
	before, after := nodeOf(step.Before), nodeOf(step.After)
	var changes []detector.Member
	for _, now := range after.Members() {
		was, known := before.Member(now.ID)
		if !known {
			was = detector.Member{ID: now.ID, Status: detector.Left}
		}
		withdrawn := g.withdraws && was.Status == detector.Suspect && now.Status == detector.Alive && now.Incarnation == was.Incarnation
		if now.Incarnation < was.Incarnation || now.Incarnation == was.Incarnation && now.Status < was.Status && !withdrawn {
			wrong[NoReturn] = fmt.Sprintf("node %d thought that %v, and now that %v", after.ID(), was, now)
		}
		if now.ID == after.ID() {
			continue // contradictions are told as two changes
		}
		if now.Status != was.Status || was.Incarnation.Life() != now.Incarnation.Life() {
			changes = append(changes, now)
		}
		if now.Status == detector.Suspect && was.Status == detector.Alive && g.paused(step) {
			wrong[PausesAccuseNobody] = fmt.Sprintf("node %d was paused, and then accused %d", after.ID(), now.ID)
		}
	}
	if told := changesOf(step.Applies, after.ID()); !slices.Equal(changes, told) {
		wrong[ChangesAreTold] = fmt.Sprintf("the application of node %d was told %v, expected %v", after.ID(), told, changes)
	}
}

// paused reports whether the node looks at its clock for the first time after a
// pause.
func (g *Ghost) paused(step *explore.Step) bool {
	p, ok := nodeOf(step.Before).(*detector.Prober)
	if !ok || step.Event.Kind != explore.Fire {
		return false
	}
	s := p.State()
	return step.After.Clock.Now-s.Heard >= 2*time.Duration(1+s.Strain)*g.interval
}

// changesOf returns the changes of other members that the application was told
// of, by their numbers.
func changesOf(applies []machine.Apply, self machine.NodeID) []detector.Member {
	var changes []detector.Member
	for _, a := range applies {
		if c, ok := a.Command.(detector.Change); ok && c.ID != self {
			changes = append(changes, c.Member)
		}
	}
	slices.SortFunc(changes, func(a, b detector.Member) int { return cmp.Compare(a.ID, b.ID) })
	return changes
}

func newsOf(m machine.Message) []detector.News {
	switch m := m.(type) {
	case detector.Ping:
		return m.News
	case detector.Ack:
		return m.News
	case detector.Ask:
		return m.News
	case detector.Tell:
		return m.News
	case detector.Beat:
		return m.News
	}
	return nil
}

// nodeOf returns the member, without the machines that tests have wrapped around
// it.
func nodeOf(n *explore.Node) detector.Node { return n.Innermost().(detector.Node) }

func proberOf(n *explore.Node) *detector.Prober { return nodeOf(n).(*detector.Prober) }
