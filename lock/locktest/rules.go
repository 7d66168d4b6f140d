//go:build !core

package locktest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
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
			"Resource": fmt.Sprintf("0..%d", resources-1), "Grant": fmt.Sprintf("1..%d", maxGrants), "Token": "0..1000000", "None": "None",
		},
		Apply: applications, Project: project,
		Views: map[string]string{
			"last": "last", "running": "running",
			"held":    `{<<g, resource[g], token[g], g \in shared>> : g \in held}`,
			"highest": `{<<r, highest[r]>> : r \in Resource}`,
		},
	}
	if p, ok := s.Protocol.(protocol); ok { // a model begins with open sessions
		b.Start = []rules.Application{rules.Do("Skip", len(p.Gets))}
	}
	return b
}

func project(n *explore.Node) rules.Fields {
	if n.ID != ServiceNode {
		return nil
	}
	last, held, s := serviceOf(n)
	var holders, highest, running []value.Value
	for _, g := range held {
		holders = append(holders, rules.Tuple(g.id, g.resource, g.token, g.shared))
	}
	for r, token := range s.seen {
		highest = append(highest, rules.Tuple(r, token))
	}
	for _, g := range s.running {
		running = append(running, rules.Value(g.id))
	}
	return rules.Fields{"last": last, "held": holders, "highest": highest, "running": running}
}

// applications derives the rules of a step from how the holders and the guards
// have changed. Clients follow no rules.
func applications(s *explore.Step) (all []rules.Application) {
	if s.Event.Node != ServiceNode || s.Event.Kind != explore.Deliver {
		return nil
	}
	do := func(rule string, args ...any) { all = append(all, rules.Do(rule, args...)) }
	counter, held, before := serviceOf(s.Before)
	last, holders, after := serviceOf(s.After)
	// One command may let a holder join one that it then ends, and grant what is
	// free after that. So the holders that leave go before the first new token.
	ended := without(held, holders)
	end := func() {
		for _, g := range ended {
			do("End", g.id)
		}
		ended = nil
	}
	for _, g := range without(holders, held) {
		if at := slices.IndexFunc(held, func(h grant) bool { return h.token == g.token }); g.shared && at >= 0 {
			do("Join", g.id, held[at].id)
			continue
		}
		end()
		do("Acquire", g.id, g.resource, g.token, g.shared)
		held, counter = append(held, g), uint64(g.token)
	}
	if end(); last != counter {
		do("Skip", last)
	}
	for r, token := range after.seen {
		if token != before.seen[r] {
			do("Raise", r, token)
		}
	}
	for _, g := range without(before.running, after.running) {
		do("Leave", g.id)
	}
	for _, g := range without(after.running, before.running) {
		do("Enter", g.id, g.resource)
	}
	for range s.Applies { // in a model, a write begins and ends in one step
		do("Enter", s.Event.Envelope.From, 0)
		do("Leave", s.Event.Envelope.From)
	}
	return all
}

func without(grants, others []grant) []grant {
	return slices.DeleteFunc(slices.Clone(grants), func(g grant) bool { return slices.Contains(others, g) })
}
