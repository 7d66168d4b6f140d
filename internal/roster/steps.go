package roster

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
)

// returnTime is how long a passive member may be silent before it is removed. A
// node that restarts in that time keeps its data.
const returnTime = time.Minute

// restartTime is how long a silent founder keeps a vote that the cluster can do
// without, so that a restart does not change the membership.
const restartTime = 30 * time.Second

// situation is what a member knows after a survey.
type situation struct {
	View
	registry
	// cards are those of the cluster's nodes, this one included, by node ID.
	cards []card
	// founders are the names of the founders.
	founders []string
	// silent has the members that do not respond, and for how long.
	silent map[machine.NodeID]time.Duration
	// awaited has the silent members that have at least deadAfter to return, even
	// without a vote: the founders, and those that fell silent as voters.
	awaited map[machine.NodeID]bool
	// deadAfter is returnTime for active members. 0 means forever.
	deadAfter time.Duration
	floor     int
}

// coordinator returns the node that changes the membership, or 0. That is the
// leader, unless it is leaving or has no name.
func (s situation) coordinator() machine.NodeID {
	able := where(s.cards, func(c card) bool {
		m, _ := s.member(c.ID)
		return m.Active && c.Quorum && !c.Leaving
	})
	switch {
	case len(able) == 0:
		return 0
	case addresses(able)[s.Leader] != "":
		return s.Leader
	}
	return able[0].ID
}

// steps returns the changes that are due, the most urgent first. Each is valid
// by itself, and makes the others stale. Members that are not managed are left alone.
func (s situation) steps() []Step {
	var due []Step
	add := func(step Step) {
		if step.Floor = s.floor; step.Allowed(s.Members) {
			due = append(due, step)
		}
	}
	for _, c := range s.cards {
		m, _ := s.member(c.ID)
		if c.Leaving && m.Active && (!c.founder() || s.outlivesFounder(m)) {
			add(Step{Retire: c.ID})
		}
	}
	// Replacements come first, because other changes may wait for the dead node.
	for _, replaces := range []bool{true, false} {
		for _, c := range s.cards {
			if step, ok := s.admission(c); ok && replaces == (len(step.Remove) > 0) {
				add(step)
			}
		}
	}
	for _, m := range s.Members {
		limit := returnTime
		if m.Active {
			limit = s.deadAfter
		} else if s.awaited[m.ID] && s.deadAfter > limit {
			limit = s.deadAfter
		}
		if s.managed(m) && limit > 0 && s.silent[m.ID] >= limit {
			add(Step{Remove: []machine.NodeID{m.ID}})
		}
		founder := slices.Contains(s.founders, s.Names[m.ID])
		if founder && m.Active && s.silent[m.ID] >= restartTime && s.outlivesFounder(m) {
			add(Step{Retire: m.ID})
		}
	}
	return due
}

// managed reports whether a silent member may be retired or removed. One that runs
// without a name belongs to an operator, and has an address. One that has neither
// was listed in a restore, and has not been seen since: no successor could replace
// it by name.
func (s situation) managed(m Member) bool { return s.Names[m.ID] != "" || m.Address == "" }

// nextStep returns the most urgent step that has not failed, or else the one whose
// failure is the oldest. So one that keeps failing does not block the others.
func nextStep(due, failed []Step) Step {
	return slices.MinFunc(due, func(a, b Step) int {
		return slices.IndexFunc(failed, a.equal) - slices.IndexFunc(failed, b.equal)
	})
}

// admission returns the step that makes a node the only member with its name.
func (s situation) admission(c card) (_ Step, due bool) {
	own, member := s.member(c.ID)
	if c.Leaving || s.removed(c.ID) || !member && !c.Joining {
		return Step{}, false
	}
	step := Step{Admit: c.ID, Address: c.Address, Zone: c.Zone}
	for _, m := range s.Members {
		if m.ID == c.ID || s.Names[m.ID] != c.Name {
			continue
		}
		if _, silent := s.silent[m.ID]; !silent {
			return Step{}, false // two running nodes have one name
		}
		step.Remove = append(step.Remove, m.ID)
	}
	if !own.Active && len(step.Remove) == 0 {
		step.Retire = s.absentee()
	}
	admitted := own.Active && !own.Partial
	moved := own.Address != c.Address || c.Zone != "" && own.Zone != c.Zone
	return step, !admitted || moved || len(step.Remove) > 0
}

// absentee returns a silent voter whose place a new one takes, or 0. Otherwise the
// new voter would only raise the quorum. The absentee gets its vote back if it returns.
func (s situation) absentee() machine.NodeID {
	for _, m := range s.Members {
		if _, silent := s.silent[m.ID]; silent && m.Active && s.canDemote(m) && s.managed(m) {
			return m.ID
		}
	}
	return 0
}

// outlivesFounder reports whether a founder that is leaving or silent loses its vote.
//
// Founders keep their votes so that they can restart without the other nodes, after
// a whole cluster has stopped. No delay tells such a stop from a move to new names.
// But once no founder stays, and the others are as many, the founders can never
// become a majority again. Their votes then only count against those that run.
func (s situation) outlivesFounder(m Member) bool {
	founders, others := s.staying(s.cards)
	return s.canDemote(m) && founders == 0 && others >= s.floor
}

// staying counts the active members that respond and are not leaving.
func (v View) staying(cards []card) (founders, others int) {
	for _, c := range cards {
		m, _ := v.member(c.ID)
		switch {
		case !m.Active || c.Leaving:
		case c.founder():
			founders++
		default:
			others++
		}
	}
	return founders, others
}

// canDemote reports whether a member can lose its vote and keep its data.
func (v View) canDemote(m Member) bool { return v.Demotes && !m.Witness }
