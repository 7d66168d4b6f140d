package locktest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/lockmodel"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// provedRules ties Table and Guard to spec/lock/LockRules.tla.
func provedRules() []evidence.Rules {
	return []evidence.Rules{{
		Tie: rules.Tie{Files: spec.Files, Module: "lock/LockRules.tla", Bind: bind},
		Runs: []evidence.Simulation{{
			Flags: []string{"--clients=6"}, Runs: evidence.Amount{Default: 12, Deep: 2_000}, Events: evidence.Amount{Default: 2_000, Deep: 4_000},
		}},
		Outside: []string{"leases and clocks", "the limit of a semaphore", "the order of waiting clients", "restored backups"},
	}}
}

func bind(s *explore.System) *rules.Binding {
	b := &rules.Binding{
		Constants: map[string]string{
			"Resource": fmt.Sprintf("0..%d", lockmodel.Resources-1), "Grant": fmt.Sprintf("1..%d", lockmodel.MaxGrants), "Token": "0..1000000", "None": "None",
		},
		Apply: applications, Project: project,
		Views: map[string]string{
			"last": "last", "running": "running",
			"held":    `{<<g, resource[g], token[g], g \in shared>> : g \in held}`,
			"highest": `{<<r, highest[r]>> : r \in Resource}`,
		},
	}
	if p, ok := s.Protocol.(lockmodel.Protocol); ok { // a model begins with open sessions
		b.Start = []rules.Application{rules.Do("Skip", len(p.Gets))}
	}
	return b
}

func project(n *explore.Node) rules.Fields {
	if n.ID != lockmodel.ServiceNode {
		return nil
	}
	last, held, s := lockmodel.ServiceOf(n)
	var holders, highest, running []value.Value
	for _, g := range held {
		holders = append(holders, rules.Tuple(g.ID, g.Resource, g.Token, g.Shared))
	}
	for r, token := range s.Seen {
		highest = append(highest, rules.Tuple(r, token))
	}
	for _, g := range s.Running {
		running = append(running, rules.Value(g.ID))
	}
	return rules.Fields{"last": last, "held": holders, "highest": highest, "running": running}
}

// applications derives the rules of a step from how the holders and the guards
// have changed. Clients follow no rules.
func applications(s *explore.Step) (all []rules.Application) {
	if s.Event.Node != lockmodel.ServiceNode || s.Event.Kind != explore.Deliver {
		return nil
	}
	do := func(rule string, args ...any) { all = append(all, rules.Do(rule, args...)) }
	counter, held, before := lockmodel.ServiceOf(s.Before)
	last, holders, after := lockmodel.ServiceOf(s.After)
	// One command may let a holder join one that it then ends, and grant what is
	// free after that. So the holders that leave go before the first new token.
	ended := without(held, holders)
	end := func() {
		for _, g := range ended {
			do("End", g.ID)
		}
		ended = nil
	}
	for _, g := range without(holders, held) {
		if at := slices.IndexFunc(held, func(h lockmodel.Grant) bool { return h.Token == g.Token }); g.Shared && at >= 0 {
			do("Join", g.ID, held[at].ID)
			continue
		}
		end()
		do("Acquire", g.ID, g.Resource, g.Token, g.Shared)
		held, counter = append(held, g), uint64(g.Token)
	}
	if end(); last != counter {
		do("Skip", last)
	}
	for r, token := range after.Seen {
		if token != before.Seen[r] {
			do("Raise", r, token)
		}
	}
	for _, g := range without(before.Running, after.Running) {
		do("Leave", g.ID)
	}
	for _, g := range without(after.Running, before.Running) {
		do("Enter", g.ID, g.Resource)
	}
	for range s.Applies { // in a model, a write begins and ends in one step
		do("Enter", s.Event.Envelope.From, 0)
		do("Leave", s.Event.Envelope.From)
	}
	return all
}

func without(grants, others []lockmodel.Grant) []lockmodel.Grant {
	return slices.DeleteFunc(slices.Clone(grants), func(g lockmodel.Grant) bool { return slices.Contains(others, g) })
}
