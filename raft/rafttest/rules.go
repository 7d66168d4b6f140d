package rafttest

import (
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// provedRules says how the code is checked against the rules that are proved
// for any size. rules_step.go maps the steps, and rules_start.go initial disks.
func provedRules() []evidence.Rules {
	run := func(flags ...string) evidence.Simulation {
		return evidence.Simulation{
			Flags: append(flags, "--snapshot-every=3", "--trailing=1"),
			Runs:  evidence.Amount{Default: 3, Deep: 300}, Events: evidence.Amount{Default: 9_000, Deep: 18_000},
		}
	}
	return []evidence.Rules{{
		Tie:     rules.Tie{Files: spec.Files, Module: "raft/RaftRules.tla", Bind: bindFixed},
		Runs:    []evidence.Simulation{run("--nodes=5"), run("--nodes=7", "--pre-vote=false", "--check-quorum=false")},
		Outside: []string{"leases", "repair of lost storage"},
	}}
}

// bindFixed binds a system whose members never change.
func bindFixed(s *explore.System) *rules.Binding {
	initial, _ := s.Initial()
	ghost, _ := s.Ghost.(*Ghost)
	if len(nodeOf(initial.Nodes[0]).Membership().Members) < len(s.Nodes) || ghost != nil && ghost.changes != nil {
		return nil
	}
	return bind(s, &World{initial})
}

// bind returns nil if the system has leases or loses storage, or if no behavior
// of the rules leads to its initial disks.
func bind(s *explore.System, initial *World) *rules.Binding {
	loses := func(n *explore.Node) bool { _, is := n.Durable.(*fragile); return is }
	start, reachable := prehistory(initial)
	if s.Clocks.Unit > 0 || slices.ContainsFunc(initial.Nodes, loses) || !reachable {
		return nil
	}
	return &rules.Binding{
		Constants: map[string]string{
			"Node":   rules.Value(s.Nodes).String(),
			"Quorum": `{Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}`,
			"Term":   "0..255", "Index": "0..9999", "Round": "0..9999",
			"Command": "STRING", "Read": `Node \X Nat`,
		},
		Start:   start,
		Apply:   applications,
		Project: project,
		// The rules keep the entries that the code has compacted.
		Views: map[string]string{
			"log": `{e \in log[self] : e[1] >= code.base}`, "base": "code.base",
			"diskLog": `{e \in diskLog[self] : e[1] >= code.diskBase}`, "diskBase": "code.diskBase",
		},
	}
}

// project returns the disk of a node and, if it is up, its memory. A leader's
// entries count from the flush that writes and sends them.
func project(n *explore.Node) rules.Fields {
	s := storageOf(n)
	base, term := s.Base()
	fields := rules.Fields{
		"diskTerm": s.Term(), "diskBase": base, "diskLog": positions(base, term, s.Entries()), "snapshot": s.Snapshot().Index,
	}
	if n.Up() {
		node := nodeOf(n)
		base, term := node.Base()
		fields["term"], fields["role"], fields["commit"] = node.Term(), roleOf(node).String(), node.Commit()
		fields["base"], fields["log"] = base, positions(base, term, node.Entries()[:node.Written()-base])
	}
	return fields
}

// positions returns the index and term of a log's base and of its entries.
func positions(base raft.Index, term raft.Term, entries []raft.Entry) []value.Value {
	all := []value.Value{rules.Tuple(base, term)}
	for i, e := range entries {
		all = append(all, rules.Tuple(base+1+raft.Index(i), e.Term))
	}
	return all
}

// roleOf returns the role of a node in the rules, which have no pre-vote.
func roleOf(n *raft.Node) raft.Role {
	if n.Role() == raft.PreCandidate {
		return raft.Follower
	}
	return n.Role()
}
