package multipaxosmodel

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/specmap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/tla/value"
)

// members is the part of a Ghost that knows of changes.
type members struct {
	config *Config
	// rosters are those that any node has taken for chosen, by their slots.
	rosters []*multipaxos.Roster
	// told has, for each change that was asked, its outcome, or "asked".
	told []string
}

// The ID of the request for change c, from 1 on, is changeIDs+c.
const changeIDs = 1000

func newMembers(c *Config) members {
	founder := c.script.Log.Recover(1, c.script.Log.Empty(1), &machine.Output{}).(*multipaxos.Node)
	return members{config: c, rosters: []*multipaxos.Roster{founder.Roster()}}
}

func (m *members) offerChange(offers []explore.Offer) []explore.Offer {
	if next := len(m.told); next < len(m.config.Changes) {
		for _, id := range m.config.nodes() {
			offers = append(offers, explore.Offer{Node: id, Request: machine.Request{ID: machine.RequestID(changeIDs + next + 1), Op: m.config.Changes[next]}})
		}
	}
	return offers
}

// after returns the members after a step, the step without the answers to changes,
// and whether anything has changed.
func (m *members) after(step *explore.Step) (next members, rest *explore.Step, changed bool) {
	next, rest = *m, step
	if _, is := step.Event.Request.Op.(multipaxos.Change); is {
		next.told, changed = append(slices.Clip(m.told), "asked"), true
	}
	ofChange := func(r machine.Reply) bool { return r.ID > changeIDs && int(r.ID-changeIDs) <= len(next.told) }
	for _, r := range step.Replies {
		if ofChange(r) {
			without := *step
			without.Replies = slices.DeleteFunc(slices.Clone(step.Replies), ofChange)
			next.told, rest, changed = slices.Clone(next.told), &without, true
			next.told[r.ID-changeIDs-1] = r.Result.(replog.Answered).Answer().Outcome.String()
		}
	}
	if !step.After.Up() {
		return next, rest, changed
	}
	r := NodeOf(step.After).Roster()
	if r.Index > 0 && !slices.ContainsFunc(m.rosters, func(o *multipaxos.Roster) bool { return o.Entry() == r.Entry() }) {
		next.rosters, changed = append(slices.Clone(m.rosters), r), true
		slices.SortStableFunc(next.rosters, func(a, b *multipaxos.Roster) int { return cmp.Compare(a.Index, b.Index) })
	}
	return next, rest, changed
}

func (m *members) appendTo(b []byte) []byte {
	for _, r := range m.rosters[1:] {
		b = append(append(b, 1), r.Entry().Data...)
	}
	for _, told := range m.told {
		b = append(b, told...)
	}
	return append(b, 0)
}

// rosterOf returns the roster that chooses a slot.
func (m *members) rosterOf(slot uint64) (of *multipaxos.Roster) {
	for _, r := range m.rosters {
		if r.Index < slot {
			of = r
		}
	}
	return of
}

// isSeated reports whether a node is a voter, and has the storage of its seat.
func isSeated(w *explore.World, r *multipaxos.Roster, id machine.NodeID) bool {
	return r.Nodes().Has(id) && slices.Contains(r.Seats, multipaxos.Seat{ID: id, Life: ghostOf(w).config.life(id)})
}

func rostersAgree(w *explore.World) error {
	g := ghostOf(w)
	for i, r := range g.rosters[1:] {
		if r.Follows != g.rosters[i].Index {
			return fmt.Errorf("the conflicting configurations %v and %v are both considered chosen", g.rosters[i], r)
		}
	}
	for _, n := range w.Nodes {
		if !n.Up() {
			continue
		}
		node := NodeOf(n)
		if want := g.rosterOf(node.Chosen() + 1); node.Roster().Index != want.Index {
			return fmt.Errorf("after slot %d node %d has %v, expected %v", node.Chosen(), n.ID, node.Roster(), want)
		}
	}
	return nil
}

func logHasMoved(w *explore.World) error {
	g := ghostOf(w)
	r := g.rosterOf(max(1, g.Order.Len()))
	var have quorum.Set
	for _, n := range w.Nodes {
		if StorageOf(n).Chosen() >= r.Index {
			have = r.Nodes().Add(have, n.ID)
		}
		if n.Up() && NodeOf(n).Membership().Removed && !slices.Contains(r.Retired, n.ID) {
			return fmt.Errorf("node %d considers itself removed, but the last slot was chosen by %v", n.ID, r)
		}
	}
	if !r.Nodes().Phase2(have) {
		return fmt.Errorf("the configuration %v has chosen a slot, but only %v have the log before that slot", r, r.Nodes().Nodes(have))
	}
	for c, told := range g.told {
		ended := func(o *multipaxos.Roster) bool {
			return o.Index <= r.Index && slices.Equal(o.Members, g.config.Changes[c].Members)
		}
		if told == replog.Done.String() && !slices.ContainsFunc(g.rosters, ended) {
			return fmt.Errorf("the %v is reported as done, but the new voters have not chosen a slot", g.config.Changes[c])
		}
	}
	return nil
}

func (m *members) changeValues() value.Value {
	all := slices.Repeat([]value.Value{value.Set()}, len(m.config.Changes))
	for i, told := range m.told {
		all[i] = value.Set(value.String("asked"), value.String(told))
	}
	return value.Tuple(all...)
}

func changeNumber(id machine.RequestID) value.Value { return value.Number(id % changeIDs) }

func roster(r *multipaxos.Roster) value.Value {
	id := func(m replog.Member) value.Value { return value.Number(m.ID) }
	seat := func(s multipaxos.Seat) value.Value { return value.Tuple(value.Number(s.ID), value.Number(s.Life)) }
	return value.RecordOf("index", value.Number(r.Index), "follows", value.Number(r.Follows), "voters", value.Numbers(r.Nodes().Members()),
		"members", specmap.Set(r.Members, id), "outgoing", specmap.Set(r.Outgoing, id), "phase2", value.Int(int64(r.Phase2)),
		"seats", specmap.Set(r.Seats, seat), "retired", value.Numbers(r.Retired))
}

var noRoster = roster(&multipaxos.Roster{})

func encodedRoster(data string) value.Value { return rosterOf(multipaxos.Entry{Data: data}) }

func rosterOf(e multipaxos.Entry) value.Value {
	if !e.IsRoster() {
		return noRoster
	}
	r, err := multipaxos.DecodeRoster(e.Data)
	if err != nil {
		return value.String(err.Error()) // no state of the specification has this
	}
	return roster(r)
}
