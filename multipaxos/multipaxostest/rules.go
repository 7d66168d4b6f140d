package multipaxostest

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// provedRules ties the code to spec/multipaxos/MultiPaxosRules.tla.
func provedRules() []evidence.Rules {
	run := func(flags ...string) evidence.Simulation {
		return evidence.Simulation{Flags: flags, Runs: evidence.Amount{Default: 4, Deep: 200}, Events: evidence.Amount{Default: 3_000, Deep: 6_000}}
	}
	return []evidence.Rules{{
		Tie:     rules.Tie{Files: spec.Files, Module: "multipaxos/MultiPaxosRules.tla", Bind: bind},
		Runs:    []evidence.Simulation{run("--nodes=5", "--phase2=2", "--joining=2"), run("--nodes=3", "--joining=3")},
		Outside: []string{"reads", "leases", "results of requests", "a ballot reused after a lost disk"},
	}}
}

// maxID is above all node IDs. A ballot of the rules is round*maxID + proposer,
// and the acceptor that a node was before it lost its disk is maxID + its ID.
const maxID = 100

func ballotNumber(b paxos.Ballot) uint64 { return b.Round*maxID + uint64(b.Proposer) }

// binding maps the nodes of one system to the rules.
type binding struct {
	lives map[machine.NodeID]uint64
	first value.Value // the initial configuration
}

func bind(s *explore.System) *rules.Binding {
	if g, ok := s.Ghost.(*multipaxosmodel.Ghost); ok && slices.Contains(unreachableDisks, multipaxosmodel.ConfigOf(g).Name) {
		return nil
	}
	b := &binding{lives: map[machine.NodeID]uint64{}}
	var first *multipaxos.Roster
	for _, id := range s.Nodes {
		n := multipaxosmodel.NodeOf(&explore.Node{Machine: s.Protocol.Recover(id, &multipaxos.Storage{}, &machine.Output{})})
		if b.lives[id] = n.Life(); n.Life() == 0 {
			first = n.Roster()
		}
	}
	if first == nil {
		return nil // every founder has lost its disk
	}
	b.first = b.configuration("first", first)
	return &rules.Binding{
		Constants: map[string]string{
			"Node":   rules.Value(slices.Concat(s.Nodes, b.voters(first))).String(),
			"Ballot": "Nat", "Slot": "Nat", "Quorum": "SUBSET Node",
			"Value":   "[entry : STRING, index : Nat, follows : Nat, voters : SUBSET Node, phase2 : Nat]",
			"Owner":   fmt.Sprintf(`[b \in Nat |-> IF b %% %d \in Node THEN b %% %[1]d ELSE 1]`, maxID),
			"First":   b.first.String(),
			"Follows": `{p \in Value \X Value : p[2].index > 0 /\ p[2].follows = p[1].index}`,
			"Phase1":  `[c \in Value |-> {Q \in SUBSET c.voters : Cardinality(Q) + c.phase2 > Cardinality(c.voters)}]`,
			"Phase2":  `[c \in Value |-> {Q \in SUBSET c.voters : Cardinality(Q) >= c.phase2}]`,
		},
		// Quorums intersect because their sizes add up to more than the voters.
		Infinite: true,
		Start:    b.start(s),
		Apply:    func(step *explore.Step) []rules.Application { return append(b.disk(step), b.memory(step)...) },
		Project:  b.project,
		Views: map[string]string{
			"log":     `{<<e.slot, e.voted, e.val.entry>> : e \in {x \in log : x.node = self}}`,
			"leading": `self \in leading`,
		},
	}
}

// voters returns the acceptors of a configuration.
func (b *binding) voters(r *multipaxos.Roster) []machine.NodeID {
	voters := r.Nodes().Members()
	for i, id := range voters {
		if !slices.Contains(r.Seats, multipaxos.Seat{ID: id, Life: b.lives[id]}) {
			voters[i] += maxID
		}
	}
	return voters
}

// configuration returns the value of an entry that is a configuration.
func (b *binding) configuration(entry string, r *multipaxos.Roster) value.Value {
	nodes, size := r.Nodes(), 0
	for ids, votes := nodes.Members(), nodes.Add(0, multipaxos.None); !nodes.Phase2(votes); size++ {
		votes = nodes.Add(votes, ids[size])
	}
	return entryValue(entry, r.Index, r.Follows, b.voters(r), size)
}

func entryValue(entry string, index, follows uint64, voters []machine.NodeID, phase2 int) value.Value {
	return value.RecordOf("entry", value.String(entry), "index", value.Number(index), "follows", value.Number(follows),
		"voters", value.Numbers(voters), "phase2", value.Number(phase2))
}

// nameOf returns a string that identifies an entry.
func nameOf(e multipaxos.Entry) string {
	return strconv.FormatUint(ballotNumber(e.Ballot), 10) + ":" + e.Data
}

// value returns the value of an entry.
func (b *binding) value(e multipaxos.Entry) value.Value {
	if !e.IsRoster() {
		return entryValue(nameOf(e), 0, 0, nil, 0)
	}
	r, err := multipaxos.DecodeRoster(e.Data)
	if err != nil {
		panic(err) // the monitor reports it as a violation
	}
	return b.configuration(nameOf(e), r)
}

// config returns the value of an encoded configuration, or of the initial one.
func (b *binding) config(data string) value.Value {
	if data == "" {
		return b.first
	}
	return b.value(multipaxos.Entry{Data: data})
}

// disk returns the rules for the records that a step has synced, and for the
// promises that it has sent.
func (b *binding) disk(step *explore.Step) (all []rules.Application) {
	id := step.After.ID
	for _, r := range step.Synced() {
		switch r := r.(type) {
		case multipaxos.Promised:
			all = append(all, rules.Do("Promise", id, ballotNumber(r.Ballot)))
			if r.Ballot.Proposer == id { // a candidate counts its own promise
				all = append(all, rules.Do("Report", id, ballotNumber(r.Ballot)))
			}
		case multipaxos.Voted:
			for i, e := range r.Entries {
				all = append(all, rules.Do("Vote", id, ballotNumber(r.Ballot), r.First+uint64(i), b.value(e)))
			}
		}
	}
	if base := multipaxosmodel.StorageOf(step.After).Base(); base != multipaxosmodel.StorageOf(step.Before).Base() {
		all = append(all, rules.Do("Compact", id, base))
	}
	for _, e := range step.Sends {
		if m, ok := e.Message.(multipaxos.Promise); ok {
			all = append(all, rules.Do("Report", id, ballotNumber(m.Ballot)))
		}
	}
	return all
}

// memory returns the rules for what a step has changed in a node's memory, and
// for what the node has proposed and applied.
func (b *binding) memory(step *explore.Step) (all []rules.Application) {
	id := step.After.ID
	if !step.After.Up() {
		if step.Before.Up() {
			return []rules.Application{rules.Do("Crash", id)}
		}
		return nil
	}
	if !step.Before.Up() {
		return b.applied(step)
	}
	before, after := multipaxosmodel.NodeOf(step.Before), multipaxosmodel.NodeOf(step.After)
	ballot, changed := ballotNumber(after.Promised()), after.Promised() != before.Promised()
	if after.Role() < multipaxos.Preparing && (changed || before.Role() >= multipaxos.Preparing) {
		all = append(all, rules.Do("Follow", id, ballot))
	}
	all = append(all, b.applied(step)...)
	if after.Role() == multipaxos.Preparing && changed {
		all = append(all, rules.Do("Campaign", id, ballot))
	}
	if after.Role() == multipaxos.Leader {
		all = append(all, b.proposed(step, before, after)...)
	}
	return all
}

// proposed returns the rules for the values that were submitted to a leader or
// by it, and for those that it has proposed: it writes its own vote for each.
func (b *binding) proposed(step *explore.Step, before, after *multipaxos.Node) (all []rules.Application) {
	request := func(e multipaxos.Entry) { all = append(all, rules.Do("Request", b.value(e))) }
	switch op := step.Event.Request.Op.(type) {
	case multipaxos.Propose:
		request(multipaxos.Entry{Ballot: after.Promised(), Data: op.Data})
	case multipaxos.ProposeAll:
		for _, data := range op.Data {
			request(multipaxos.Entry{Ballot: after.Promised(), Data: data})
		}
	}
	elected := before.Role() != multipaxos.Leader
	if elected {
		request(multipaxos.Entry{})
	}
	for _, r := range step.Records {
		voted, _ := r.(multipaxos.Voted)
		for i, e := range voted.Entries {
			if e.IsRoster() && !elected { // the leader has composed it
				request(e)
			}
			all = append(all, rules.Do("Propose", after.ID(), voted.First+uint64(i), b.value(e)))
		}
	}
	return all
}

// applied returns the rules for the commands to the application.
func (b *binding) applied(step *explore.Step) (all []rules.Application) {
	n := multipaxosmodel.NodeOf(step.After)
	for _, a := range step.Applies {
		switch c := a.Command.(type) {
		case multipaxos.RestoreSnapshot:
			all = append(all, rules.Do("Restore", n.ID(), c.Snapshot.Index, b.config(n.SnapshotRoster())))
		case multipaxos.ApplyEntries:
			for i, e := range c.Entries {
				all = append(all, rules.Do("Learn", n.ID(), c.First+uint64(i), b.value(e)))
			}
		}
	}
	return all
}

// project returns the disk of a node and, if it is up, its memory.
func (b *binding) project(node *explore.Node) rules.Fields {
	disk := multipaxosmodel.StorageOf(node)
	var log []value.Value
	for _, v := range disk.Votes() {
		for i, e := range v.Entries {
			log = append(log, rules.Tuple(v.First+uint64(i), ballotNumber(v.Ballot), nameOf(e)))
		}
	}
	f := rules.Fields{"promised": ballotNumber(disk.Promised()), "base": disk.Base(), "log": log, "leading": false}
	if !node.Up() {
		return f
	}
	n := multipaxosmodel.NodeOf(node)
	f["ballot"], f["known"], f["config"] = ballotNumber(n.Promised()), n.Chosen(), b.first
	if r := n.Roster(); r.Index > 0 {
		f["config"] = b.configuration(nameOf(r.Entry()), r)
	}
	switch {
	case n.Role() == multipaxos.Preparing:
		f["leading"], f["last"] = true, n.Chosen()
	case n.Role() == multipaxos.Leader && n.Stop() == 0:
		f["leading"], f["last"] = true, n.Written()
	}
	return f
}
