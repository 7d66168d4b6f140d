package recoverytest

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// provedRules ties the code to spec/recovery/RecoveryRules.tla.
func provedRules() []evidence.Rules {
	run := func(strategy, nodes string, faults ...walk.Fault) evidence.Simulation {
		return evidence.Simulation{
			Flags: []string{"--strategy=" + strategy, "--nodes=" + nodes, fmt.Sprint("--transfers=", faults == nil)}, Faults: faults,
			Runs: evidence.Amount{Default: 2, Deep: 300}, Events: evidence.Amount{Default: 6_000, Deep: 8_000},
		}
	}
	return []evidence.Rules{{
		Tie: rules.Tie{Files: spec.Files, Module: "recovery/RecoveryRules.tla", Bind: bind},
		Runs: []evidence.Simulation{
			run("primary-backup", "5"), run("replay", "7"), run("chain", "6"),
			run("chain", "5", walk.LateDuplicate, walk.CrashInFlight), // under all faults, a chain commits little
		},
		Outside: []string{"reads and leases", "the bytes of snapshots", "clusters of one node", "restored clusters"},
	}}
}

func bind(s *explore.System) *rules.Binding {
	log, _ := s.Protocol.(*vr.Protocol)
	if model, ok := s.Protocol.(*seeded); ok {
		log = model.Protocol
	}
	start, reachable := prelude(s)
	if log == nil || !reachable || len(s.Nodes) == 1 { // a single node leads a view before the view is durable
		return nil
	}
	m := mapping{log, s.Nodes, log.Codec() == vr.Codec{Strategy: vr.Chain}}
	return &rules.Binding{
		Constants: map[string]string{
			"Node":   rules.Value(s.Nodes).String(),
			"Quorum": `{Q \in SUBSET Node : 2 * Cardinality(Q) > Cardinality(Node)}`,
			"Leads":  `{<<1 + ((v - 1) % Cardinality(Node)), v>> : v \in View}`,
			"Op":     "STRING", "View": "0..2000", "Index": "0..1000000",
		},
		Start: start, Apply: m.applications, Project: project,
		Views: map[string]string{"log": "After(log[self], code.snapshot)", "snapshot": "code.snapshot"},
	}
}

// prelude returns the rule applications that lead to the initial disks of a
// model. They exist if a majority has prefixes of node 1's log from view 1 and
// the other disks are empty. Other models begin in a state that is unreachable.
func prelude(s *explore.System) (all []rules.Application, reachable bool) {
	var voters ids
	var adopt []rules.Application
	for _, id := range s.Nodes {
		if disk := s.Protocol.Empty(id).(*vr.Storage); disk.View() > 1 {
			return nil, false
		} else if disk.View() == 1 {
			voters, all = append(voters, id), append(all, rules.Do("Enter", id, 1))
			adopt = append(adopt, rules.Do("Adopt", id, disk.Stamp().Op))
		}
	}
	if 2*len(voters) <= len(s.Nodes) {
		return nil, voters == nil
	}
	_, log := s.Protocol.Empty(1).(*vr.Storage).Log()
	return slices.Concat(all, []rules.Application{rules.Do("StartView", 1, voters, report(1, 1, vr.Stamp{}))},
		prepare(1, 0, log), adopt, []rules.Application{rules.Do("Forget", 1)}), true
}

func prepare(n machine.NodeID, after uint64, entries []string) (all []rules.Application) {
	for i, data := range entries {
		all = append(all, rules.Do("Prepare", n, after+uint64(i)+1, data))
	}
	return all
}

// field reads an unexported field of a node or its storage.
func field(of any, name string) reflect.Value { return reflect.ValueOf(of).Elem().FieldByName(name) }

func stateOf(n *explore.Node) replog.State { return n.Innermost().(*vr.Node).State() }

// roleOf returns a node's role in the view that its disk has, and as primary
// the last position that it has assigned.
func roleOf(n *explore.Node) (role string, assigned uint64) {
	if !n.Up() {
		return "none", 0
	}
	switch s := stateOf(n); {
	case s.Term != storageOf(n).View() || s.Role == "follower":
		return "none", 0
	case s.Role == "leader":
		return "primary", s.Last
	case field(n.Innermost(), "voters").IsZero(): // it has chosen a log, and fetches it or waits for leases
		return "primary", field(n.Innermost(), "start").Uint()
	}
	return "collecting", 0
}

func project(n *explore.Node) rules.Fields {
	disk := storageOf(n)
	snapshot, entries := disk.Log()
	log := make([]value.Value, len(entries))
	for i, data := range entries {
		log[i] = rules.Tuple(snapshot+uint64(i)+1, data)
	}
	role, assigned := roleOf(n)
	return rules.Fields{
		"view": disk.View(), "normal": disk.Stamp().Normal, "length": disk.Stamp().Op, "commit": field(disk, "commit").Uint(),
		"log": log, "snapshot": snapshot, "role": role, "assigned": assigned,
	}
}

// mapping derives the rule applications of a step from its records and effects.
type mapping struct {
	*vr.Protocol
	nodes   ids
	chained bool
}

func (m mapping) applications(s *explore.Step) []rules.Application {
	n, all := s.Event.Node, synced(s)
	do := func(rule string, args ...any) { all = append(all, rules.Do(rule, args...)) }
	before, _ := roleOf(s.Before)
	after, _ := roleOf(s.After)
	switch view := storageOf(s.After).View(); {
	case after == "none" && (before != "none" || view > storageOf(s.Before).View() && m.Primary(view) == n):
		do("Forget", n)
	case before == "collecting" && after == "primary":
		all = append(all, m.startView(s))
	case s.Event.Kind == explore.Flush && len(s.Records) > 0:
		r := s.Records[0].(vr.Logged)
		all = append(all, prepare(n, r.After, r.Entries)...)
	}
	for _, e := range s.Sends {
		if view, stored, _ := m.claims(e); stored > 0 {
			do("Acknowledge", n, view, stored)
		}
	}
	// A commit number that the node neither had nor received is its own decision,
	// for which it also counts its own disk.
	if _, _, received := m.claims(s.Event.Envelope); s.Before.Up() && s.After.Up() {
		if now := stateOf(s.After); now.Committed > max(stateOf(s.Before).Committed, received) {
			if durable := field(s.After.Innermost(), "durable").Uint(); durable > 0 {
				do("Acknowledge", n, now.Term, durable)
			}
			do("Commit", now.Term, now.Committed)
		}
	}
	for _, a := range s.Applies {
		if c, ok := a.Command.(vr.Execute); ok {
			for e := range c.Committed() {
				do("Execute", e.Index, e.Data)
			}
		}
	}
	return all
}

// synced returns the rules of the records that a step has made durable.
func synced(s *explore.Step) (all []rules.Application) {
	disk := storageOf(s.Before)
	for _, r := range s.Synced() {
		do := func(rule string, args ...any) {
			all = append(all, rules.Do(rule, append([]any{s.Event.Node}, args...)...))
		}
		commit := field(disk, "commit").Uint()
		advance := func(to uint64) {
			if to > commit {
				do("Advance", to)
			}
		}
		switch r := r.(type) {
		case vr.Entered:
			do("Enter", r.View)
		case vr.Adopted:
			advance(r.Commit)
			do("Adopt", r.Commit+uint64(len(r.Entries)))
		case vr.Logged:
			if disk.Stamp().Normal == disk.View() {
				do("Store", r.After+uint64(len(r.Entries)))
				advance(r.Commit)
			} else {
				advance(r.After)
				do("CatchUp", r.Commit)
			}
		case vr.Checkpoint:
			if isRequested(s.Before, r.Snapshot) {
				advance(r.Snapshot.Index)
			} else if r.Snapshot.Index > commit {
				do("CatchUp", r.Snapshot.Index)
			}
		}
		disk = disk.Clone().(*vr.Storage)
		_ = disk.Add(r) // the step has added it without an error
	}
	return all
}

// isRequested reports whether a snapshot in flight is the node's own: then its
// application waits for the response.
func isRequested(n *explore.Node, snapshot machine.Blob) bool {
	return slices.ContainsFunc(n.Unsynced, func(b explore.Batch) bool {
		return slices.ContainsFunc(b.Replies, func(r machine.Reply) bool {
			return r.Result == vr.Result{Outcome: replog.Done, Index: snapshot.Index}
		})
	})
}

// startView returns the rule for the DoViewChange that completes a majority: it
// names the nodes that the primary has counted, and the log that it prefers.
func (m mapping) startView(s *explore.Step) rules.Application {
	node, last := s.Before.Innermost(), s.Event.Envelope
	voters := slices.DeleteFunc(slices.Clone(m.nodes), func(id machine.NodeID) bool {
		return id != last.From && field(node, "voters").Uint()>>(id-1)&1 == 0
	})
	source, stamp := machine.NodeID(field(node, "source").Uint()), field(node, "best")
	best, msg := vr.Stamp{Normal: stamp.FieldByName("Normal").Uint(), Op: stamp.FieldByName("Op").Uint()}, last.Message.(vr.DoViewChange)
	if msg.Stamp.After(best) {
		source, best = last.From, msg.Stamp
	}
	return rules.Do("StartView", s.Event.Node, voters, report(source, msg.View, best))
}

func report(from machine.NodeID, view uint64, s vr.Stamp) value.Value {
	return value.RecordOf("from", value.Number(from), "view", value.Number(view), "normal", value.Number(s.Normal), "length", value.Number(s.Op))
}

// claims returns up to where a message says that the log of its view is on the
// sender's disk, and committed. In a chain, entries are acknowledged by passing
// them downstream, and PrepareOK carries the commit number upstream.
func (m mapping) claims(e explore.Envelope) (view, stored, commit uint64) {
	switch msg := e.Message.(type) {
	case vr.PrepareOK:
		if m.chained {
			return msg.View, 0, msg.Op
		}
		return msg.View, msg.Op, 0
	case vr.Prepare:
		view, stored, commit = msg.View, msg.After+uint64(len(msg.Entries)), msg.Commit
	case vr.NewState:
		view, stored, commit = msg.View, msg.After+uint64(len(msg.Entries)), msg.Commit
	case vr.Confirm:
		commit = msg.Commit
	case vr.Chunk:
		commit = msg.Snapshot.Index
	}
	if !m.chained || e.To == m.Primary(view) { // the primary fetches the log of an earlier view
		stored = 0
	}
	return view, stored, commit
}
