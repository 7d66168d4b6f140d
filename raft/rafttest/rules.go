package rafttest

import (
	"maps"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// provedRules says how the code is checked against the rules that are proved
// for any size. rules_step.go maps the steps, and rules_start.go initial disks.
func provedRules() []evidence.Rules {
	// Runs are short, because the cost of a step grows with the history.
	run := func(flags ...string) evidence.Simulation {
		return evidence.Simulation{
			Flags: append(flags, "--snapshot-every=3", "--trailing=1"),
			Runs:  evidence.Amount{Default: 4, Deep: 200}, Events: evidence.Amount{Default: 4_000, Deep: 6_000},
		}
	}
	outside := []string{"leases", "repair of lost storage"}
	return []evidence.Rules{{
		Tie:     rules.Tie{Files: spec.Files, Module: "raft/RaftRules.tla", Bind: binder(false)},
		Runs:    []evidence.Simulation{run("--nodes=5"), run("--nodes=7", "--pre-vote=false", "--check-quorum=false")},
		Deep:    []string{"shipped", "leader-change"},
		Outside: outside,
	}, {
		Tie:     rules.Tie{Files: spec.Files, Module: "raft/JointRules.tla", Next: "JointNext", Bind: binder(true)},
		Runs:    []evidence.Simulation{run("--nodes=5", "--spare=2"), run("--nodes=7", "--spare=2", "--pre-vote=false")},
		Outside: outside,
	}}
}

// binder binds the systems whose members change if joint is set, or else the
// others. It refuses a system that has leases or loses storage, or whose initial
// disks no behavior of the rules leads to.
func binder(joint bool) func(*explore.System) *rules.Binding {
	return func(s *explore.System) *rules.Binding {
		initial, _ := s.Initial()
		first := raftmodel.OfKind(raftmodel.NodeOf(initial.Nodes[0]).Membership().Members, replog.Voter, replog.Witness)
		ghost, _ := s.Ghost.(*raftmodel.Ghost)
		changes := len(first) < len(s.Nodes) || ghost != nil && raftmodel.OffersChanges(ghost)
		start, reachable := prehistory(&raftmodel.World{World: initial}, joint)
		if changes != joint || s.Clocks.Unit > 0 || slices.ContainsFunc(initial.Nodes, raftmodel.IsLosing) || !reachable {
			return nil
		}
		return &rules.Binding{
			Constants: constants(s.Nodes, first, joint),
			Start:     start,
			Apply:     func(step *explore.Step) []rules.Application { return applications(step, joint) },
			Project:   project,
			// The rules keep the entries that the code has compacted.
			Views: map[string]string{
				"log": `{e \in log[self] : e[1] >= code.base}`, "base": "code.base",
				"diskLog": `{e \in diskLog[self] : e[1] >= code.diskBase}`, "diskBase": "code.diskBase",
			},
		}
	}
}

// constants returns the constants of the rules. A run that leaves the ranges of
// the numbers fails the check.
func constants(nodes, first []machine.NodeID, joint bool) map[string]string {
	c := map[string]string{
		"Node":   rules.Value(nodes).String(),
		"Quorum": `{Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}`,
		"Term":   "0..499", "Index": "0..9999", "Round": "0..9999",
		"Command": `STRING \X (SUBSET Node) \X (SUBSET Node)`, "Read": `Node \X Nat`,
	}
	if joint {
		maps.Copy(c, map[string]string{
			"Quorum": "{}", "Group": "SUBSET Node",
			"Majority": `{<<Q, V>> \in Group \X Group : 2 * Cardinality(Q \cap V) > Cardinality(V)}`,
			"Config":   `{"voters"} \X Group \X Group`, "First": rules.Tuple("voters", first, first).String(),
			"Old": `[c \in Config |-> c[2]]`, "New": `[c \in Config |-> c[3]]`,
		})
	}
	return c
}

// commandOf returns an entry's command in the rules: its text, or the two groups
// of voters that decide from this entry on.
func commandOf(e raft.Entry) value.Value {
	if e.Kind != raft.Members {
		return rules.Tuple(e.String(), value.Set(), value.Set())
	}
	c := raftmodel.DecodeConfiguration(e.Data)
	switch c.Phase {
	case raft.CatchingUp:
		c.New = c.Old
	case raft.Final:
		c.Old = c.New
	case raft.Joint:
	}
	return rules.Tuple("voters", raftmodel.OfKind(c.Old, replog.Voter, replog.Witness), raftmodel.OfKind(c.New, replog.Voter, replog.Witness))
}

// project returns the disk of a node and, if it is up, its memory. A leader's
// entries count from the flush that writes and sends them.
func project(n *explore.Node) rules.Fields {
	s := raftmodel.StorageOf(n)
	base, term := s.Base()
	fields := rules.Fields{
		"diskTerm": s.Term(), "diskBase": base, "diskLog": positions(base, term, s.Entries()), "snapshot": s.Snapshot().Index,
	}
	if n.Up() {
		node := raftmodel.NodeOf(n)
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
