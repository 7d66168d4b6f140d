package paxostest

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
)

// provedRules ties package paxos to spec/paxos/Paxos.tla.
func provedRules() []evidence.Rules {
	run := func(flags ...string) evidence.Simulation {
		return evidence.Simulation{Flags: flags, Runs: evidence.Amount{Default: 60, Deep: 10_000}, Events: evidence.Amount{Default: 200, Deep: 200}}
	}
	return []evidence.Rules{{
		Tie:     rules.Tie{Files: spec.Files, Module: "paxos/Paxos.tla", Bind: bind},
		Runs:    []evidence.Simulation{run("--acceptors=5"), run("--acceptors=7")},
		Outside: []string{"the register"},
	}}
}

// simulatedRounds bounds the ballots of the rules if a system has no bound. A
// run that exceeds it is reported.
const simulatedRounds = 100

// binding maps the nodes of one system to the rules.
type binding struct {
	*paxosmodel.Config
	// last is above all ballots. An acceptor that has lost its disk never votes
	// again, as if it had promised this ballot.
	last uint64
}

func bind(s *explore.System) *rules.Binding {
	g, ok := s.Ghost.(*paxosmodel.Ghost)
	if !ok {
		return nil
	}
	c := paxosmodel.ConfigOf(g)
	b := binding{c, cmp.Or(c.Rounds, simulatedRounds)*uint64(c.Proposers) + 1}
	const quorums = `{Q \in SUBSET Acceptors : Cardinality(Q) = %d}`
	return &rules.Binding{
		Constants: map[string]string{
			"Acceptors": fmt.Sprint("1..", c.Acceptors), "Values": fmt.Sprint("1..", c.Clients), "Last": fmt.Sprint(b.last),
			"Phase1Quorums": fmt.Sprintf(quorums, c.Phase1), "Phase2Quorums": fmt.Sprintf(quorums, c.Phase2),
		},
		Apply:   b.apply,
		Project: b.project,
		Views: map[string]string{
			"vote": `{<<b, proposed[b]>> : b \in {c \in voted[self] : IsHighest(c, voted[self])}}`,
			// A node may only decide a value that is chosen.
			"decided": `{v \in code.decided : \E b \in Ballots : proposed[b] = v /\ Chosen(b)}`,
		},
	}
}

// ballot numbers the ballots in their order, from 1 on.
func (b binding) ballot(of paxos.Ballot) uint64 {
	if of.Round == 0 {
		return 0
	}
	return (of.Round-1)*uint64(b.Proposers) + uint64(of.Proposer) - uint64(b.Acceptors)
}

// client returns the number of the client that has this value, or 0.
func (b binding) client(v string) int {
	for k := range b.Clients {
		if paxosmodel.Value(k) == v {
			return k + 1
		}
	}
	return 0
}

// apply returns the rules for the records that a step has synced, and for the
// proposals that it has sent.
func (b binding) apply(step *explore.Step) (all []rules.Application) {
	id := step.After.ID
	for _, r := range step.Synced() {
		switch r := r.(type) {
		case paxos.PromiseRecord:
			all = append(all, rules.Do("Phase1b", id, b.ballot(r.Ballot)))
		case paxos.VoteRecord:
			all = append(all, rules.Do("Phase2b", id, b.ballot(r.Vote.Ballot), b.ballot(r.Vote.Ballot)))
		case paxos.JoinRecord:
			all = append(all, rules.Do("Phase1b", id, b.last))
		}
	}
	var sent []paxos.Accept
	for _, e := range step.Sends {
		if m, ok := e.Message.(paxos.Accept); ok && !slices.Contains(sent, m) {
			sent = append(sent, m)
			all = append(all, rules.Do("Phase2a", b.ballot(m.Ballot), b.client(m.Value)))
		}
	}
	return all
}

// project returns the disk of an acceptor, and what a node has decided.
func (b binding) project(n *explore.Node) rules.Fields {
	if int(n.ID) > b.Acceptors {
		if p, up := paxosmodel.ProposerOf(n); up && p.Phase() == paxos.Decided {
			return rules.Fields{"decided": []int{b.client(p.Vote().Value)}}
		}
		return rules.Fields{"decided": []int{}}
	}
	disk := paxosmodel.StorageOf(n)
	vote := disk.Vote()
	switch disk.Standing() {
	case paxos.Silent:
		return rules.Fields{"promised": b.last}
	case paxos.Informed:
		return rules.Fields{"promised": b.last, "decided": []int{b.client(vote.Value)}}
	case paxos.Voting:
	}
	var votes []value.Value
	if vote.Ballot.Round > 0 {
		votes = append(votes, rules.Tuple(b.ballot(vote.Ballot), b.client(vote.Value)))
	}
	return rules.Fields{"promised": b.ballot(disk.Promised()), "vote": votes}
}
