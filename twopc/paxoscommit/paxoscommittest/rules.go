package paxoscommittest

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/rules"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla/value"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// provedRules ties the code to spec/paxoscommit/PaxosCommitRules.tla.
func provedRules() []evidence.Rules {
	return []evidence.Rules{{
		Tie: rules.Tie{Files: spec.Files, Module: "paxoscommit/PaxosCommitRules.tla", Bind: bind},
		Runs: []evidence.Simulation{{
			Flags: []string{"--nodes=7", "--acceptors=5", "--clients=12"},
			Runs:  evidence.Amount{Default: 8, Deep: 2_000}, Events: evidence.Amount{Default: 1_000, Deep: 1_000},
		}, {
			Flags: []string{"--nodes=5", "--acceptors=5", "--clients=8", "--abort"},
			Runs:  evidence.Amount{Default: 4, Deep: 2_000}, Events: evidence.Amount{Default: 600, Deep: 1_000},
		}},
		Outside: []string{"locks and work of applications", "nodes with different lists of acceptors"},
	}}
}

// tie maps one cluster to the rules.
type tie struct{ *paxoscommit.Protocol }

func bind(s *explore.System) *rules.Binding {
	if s.Ghost.(*Ghost).config.Misconfigured != nil {
		return nil
	}
	p := tie{s.Protocol.(*paxoscommit.Protocol)}
	return &rules.Binding{
		Constants: map[string]string{
			"Node":   rules.Value(s.Nodes).String(),
			"Quorum": fmt.Sprintf(`{Q \in SUBSET %v : 2 * Cardinality(Q) > %d}`, rules.Value(p.Acceptors()), len(p.Acceptors())),
			"Tx":     `Node \X (1..10000) \X (1..10000)`,
			"Ballot": fmt.Sprintf("0..%d", 1000*len(s.Nodes)),
			"Owner":  fmt.Sprintf(`[b \in Ballot |-> (b %% %d) + 1]`, len(s.Nodes)),
		},
		Apply:   p.applications,
		Project: p.project,
		// The code stores only the highest ballots, and drops ballots that it
		// no longer leads.
		Views: map[string]string{
			"claimed":  `{b \in claimed[self] : \A c \in claimed[self] : c <= b}`,
			"fresh":    `fresh[self] \cap code.fresh`,
			"promised": `{e \in promised[self] : \A f \in promised[self] : f[1] = e[1] => f[2] <= e[2]}`,
			"accepted": `{e \in accepted[self] : \A f \in accepted[self] : f[1] = e[1] => f[2] <= e[2]}`,
		},
	}
}

var outcomeNames = [...]string{twopc.Aborted: "aborted", twopc.Committed: "committed"}

func txnID(t twopc.Txn) value.Value { return rules.Tuple(t.Coordinator, t.Epoch, t.Number) }

// ballot numbers the ballots in their order.
func (p tie) ballot(b paxos.Ballot) uint64 {
	if b.Round == 0 {
		return 0
	}
	return b.Round*uint64(len(p.Nodes())) + uint64(b.Proposer) - 1
}

// branchRecord returns the transaction and the name of a participant's record,
// or "" for other records.
func branchRecord(r machine.Record) (twopc.Txn, string) {
	switch r := r.(type) {
	case twopc.PreparedRecord:
		return r.Txn, "prepared"
	case twopc.CommittedRecord:
		return r.Txn, "committed"
	case twopc.AbortedRecord:
		return r.Txn, "aborted"
	case twopc.ForgottenRecord:
		return r.Txn, "forgotten"
	}
	return twopc.Txn{}, ""
}

// translation collects the applications of one step.
type translation struct {
	tie
	*explore.Step
	all []rules.Application
}

// do applies a rule at the node of the step.
func (s *translation) do(rule string, t twopc.Txn, more ...any) {
	s.all = append(s.all, rules.Do(rule, append([]any{s.Event.Node, txnID(t)}, more...)...))
}

// applications derives the rules of a step from its records and its effects.
func (p tie) applications(step *explore.Step) []rules.Application {
	s := &translation{tie: p, Step: step}
	s.synced()
	if s.Event.Kind == explore.Crash {
		return append(s.all, rules.Do("Crash", s.Event.Node))
	}
	if op, is := s.Event.Request.Op.(twopc.Enlist); is {
		s.do("Enlist", op.Txn, mode(op))
	}
	if m, is := s.Event.Envelope.Message.(paxoscommit.Report); is && s.Event.Kind == explore.Deliver {
		s.counted(m.Txn)
	}
	s.written()
	s.effects()
	return s.all
}

// synced translates the records that have become durable.
func (s *translation) synced() {
	reports := storage(s.Before).Reports()
	for _, record := range s.Synced() {
		switch r := record.(type) {
		case paxoscommit.VotersRecord:
			s.do("Register", r.Txn)
		case paxoscommit.EndRecord:
			s.do("End", r.Txn)
		case paxoscommit.RoundRecord:
			s.all = append(s.all, rules.Do("Claim", s.Event.Node, s.ballot(paxos.Ballot{Round: r.Round, Proposer: s.Event.Node})))
		case paxoscommit.Report:
			if reports = append(reports, r); r.Promised == r.Accepted {
				s.do("Accept", r.Txn, s.ballot(r.Accepted), outcomeNames[r.Outcome()])
			} else {
				s.do("Promise", r.Txn, s.ballot(r.Promised))
			}
		case paxoscommit.Horizon:
			for _, kept := range reports {
				if r.Covers(kept.Txn) {
					s.do("Sweep", kept.Txn)
				}
			}
		}
		if t, name := branchRecord(record); name != "" {
			s.do("Sync", t, name)
		}
	}
}

// counted translates a report that ends a phase of the node's ballot.
func (s *translation) counted(t twopc.Txn) {
	before, after := leadOf(s.Before, t), leadOf(s.After, t)
	if before == nil {
		return
	}
	quorum := s.Quorums().Nodes(s.Quorums().Add(before.Heard, s.Event.Envelope.From))
	if after == nil {
		s.all = append(s.all, rules.Do("Decide", txnID(t), s.ballot(before.Ballot), outcomeNames[before.Outcome()], quorum))
	} else if after.Proposing && !before.Proposing {
		s.do("Propose", t, s.ballot(after.Ballot), outcomeNames[after.Outcome()], quorum)
	}
}

func leadOf(n *explore.Node, t twopc.Txn) *paxoscommit.Lead {
	leads := running(n).Leads()
	if at := slices.IndexFunc(leads, func(l paxoscommit.Lead) bool { return l.Txn == t }); at >= 0 {
		return &leads[at]
	}
	return nil
}

// written translates the records of the step that change the node's memory.
func (s *translation) written() {
	_, gone := s.Event.Envelope.Message.(paxoscommit.Gone)
	for _, record := range s.Records {
		if r, is := record.(paxoscommit.VotersRecord); is {
			s.do("RequestCommit", r.Txn)
		}
		switch t, name := branchRecord(record); {
		case name == "prepared":
			s.do("Prepare", t)
		case name == "forgotten":
			s.do("Forget", t)
		case name == "aborted" && (gone || running(s.Before).State(t) == twopc.BranchEnlisted):
			s.do("GiveUp", t)
		case name != "":
			s.do("Finish", t, name)
		}
	}
}

// effects translates what has left the node.
func (s *translation) effects() {
	was, is := active(s.Before), active(s.After)
	for _, r := range s.Replies {
		if began, ok := r.Result.(twopc.Began); ok {
			s.do("Begin", began.Txn)
			was = append(was, began.Txn)
		}
	}
	for _, t := range was {
		if !slices.Contains(is, t) && !slices.ContainsFunc(storage(s.After).Open(), func(r paxoscommit.VotersRecord) bool { return r.Txn == t }) {
			s.do("Abandon", t)
		}
	}
	for _, a := range s.Applies {
		switch c := a.Command.(type) {
		case twopc.ReleaseBranch:
			s.do("Release", c.Txn)
		case twopc.CommitBranch:
			s.do("Apply", c.Txn, "committed")
		case twopc.AbortBranch:
			s.do("Apply", c.Txn, "aborted")
		}
	}
	for _, r := range s.Replies {
		if ended, ok := r.Result.(twopc.Ended); ok && ended.Outcome != twopc.OutcomeUnknown {
			s.all = append(s.all, rules.Do("Answer", txnID(ended.Txn), outcomeNames[ended.Outcome]))
		}
	}
	for _, e := range s.Sends {
		switch m := e.Message.(type) {
		case paxoscommit.Vote:
			s.do("Vote", m.Txn)
		case twopc.Ack:
			s.do("Acknowledge", m.Txn)
		case paxoscommit.Horizon:
			s.all = append(s.all, rules.Do("SendHorizon", e.From))
		}
	}
}

// active returns the transactions whose IDs have left their coordinator, and
// that it has neither given up nor recorded durably.
func active(n *explore.Node) (all []twopc.Txn) {
	if !n.Up() {
		return nil
	}
	for _, t := range running(n).Transactions() {
		if t.Phase == paxoscommit.Active {
			all = append(all, t.Txn)
		}
	}
	for _, batch := range n.Unsynced {
		for _, record := range batch.Records {
			if r, is := record.(paxoscommit.VotersRecord); is {
				all = append(all, r.Txn)
			}
		}
		for _, r := range batch.Replies {
			all = slices.DeleteFunc(all, func(t twopc.Txn) bool { return r.Result == twopc.Began{Txn: t} })
		}
	}
	return all
}

func mode(e twopc.Enlist) string {
	if e.ReadOnly {
		return "reading"
	}
	return "writing"
}

// project returns the disk, the unsynced records and the memory of a node.
func (p tie) project(n *explore.Node) rules.Fields {
	sets := map[string][]value.Value{"active": nil, "open": nil, "unsynced": nil, "stored": nil, "claimed": nil, "fresh": nil, "promised": nil, "accepted": nil}
	add := func(name string, element any) { sets[name] = append(sets[name], rules.Value(element)) }
	disk := storage(n)
	for _, t := range active(n) {
		add("active", txnID(t))
	}
	for _, r := range disk.Open() {
		add("open", txnID(r.Txn))
	}
	for _, b := range disk.Branches() {
		add("stored", rules.Tuple(txnID(b.Txn), b.State.String()))
	}
	if disk.Round() > 0 {
		add("claimed", p.ballot(paxos.Ballot{Round: disk.Round(), Proposer: n.ID}))
	}
	for _, r := range disk.Reports() {
		add("promised", rules.Tuple(txnID(r.Txn), p.ballot(r.Promised)))
		if r.Accepted.Round > 0 || r.Outcome() == twopc.Committed {
			add("accepted", rules.Tuple(txnID(r.Txn), p.ballot(r.Accepted), outcomeNames[r.Outcome()]))
		}
	}
	for _, batch := range n.Unsynced {
		for _, record := range batch.Records {
			if t, name := branchRecord(record); name != "" {
				add("unsynced", rules.Tuple(txnID(t), name))
			}
		}
	}
	if n.Up() {
		sets["branch"] = nil
		for _, b := range running(n).Branches() {
			state := b.State.String()
			if b.State == twopc.BranchEnlisted {
				state = mode(b.Enlist)
			}
			add("branch", rules.Tuple(txnID(b.Txn), state))
		}
		for _, l := range running(n).Leads() {
			if !l.Proposing && l.Ballot.Round <= disk.Round() {
				add("fresh", p.ballot(l.Ballot))
			}
		}
	}
	fields := rules.Fields{}
	for name, set := range sets {
		fields[name] = set
	}
	return fields
}
