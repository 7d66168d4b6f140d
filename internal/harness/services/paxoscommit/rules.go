package paxoscommit

import (
	"cmp"
	"fmt"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/twopc"
	core "github.com/tenet-go/tenet/twopc/paxoscommit"
)

// A broken rule of the protocol harms atomicity only after further faults at the right
// moments. A monitor sees it at once, from the inputs and outputs of a node's steps.

const paxosRules = "the rules of Paxos Commit"

// monitor checks the steps of one incarnation of a node.
type monitor struct {
	*simulation
	id machine.NodeID
	disk
	timers map[machine.Timer]bool // that are pending
	steps  int
	// reports has those that the node has received, by the ballot that they promise.
	reports map[ballot][]report
	// acks has the senders of the acknowledgments that it has received.
	acks map[twopc.Txn]twopc.NodeSet
}

type ballot struct {
	txn twopc.Txn
	paxos.Ballot
}

type report struct {
	core.Report
	from machine.NodeID
}

// facts is what the steps of all nodes have shown of a transaction.
type facts struct {
	voters, voted twopc.NodeSet
	outcome       twopc.Outcome
	// open says that the coordinator has recorded its voters, and not its end.
	open bool
}

func (s *simulation) factsOf(t twopc.Txn) *facts {
	if s.facts[t] == nil {
		s.facts[t] = &facts{}
	}
	return s.facts[t]
}

func (s *simulation) watch(p *sim.Process, _ uint64, durable machine.Durable) sim.Watcher {
	m := &monitor{
		simulation: s, id: p.Machine.ID, disk: disk{stored: durable.Clone().(*core.Storage), batches: map[topic]machine.Seq{}},
		timers: map[machine.Timer]bool{}, reports: map[ballot][]report{}, acks: map[twopc.Txn]twopc.NodeSet{},
	}
	m.repeatRecovery()
	return m.step
}

// repeatRecovery repeats the node's recovery, which is no step, to learn its timers.
func (m *monitor) repeatRecovery() {
	protocol, err := core.New(core.Config{Nodes: m.Run.Members()})
	if err != nil {
		panic(err) // the members are valid
	}
	var out machine.Output
	node := protocol.Recover(m.id, m.stored.Clone(), &out)
	m.setTimers(&out)
	m.checkTimers(node.(*core.Node))
	for t, f := range m.facts {
		f.open = f.open && t.Coordinator != m.id
	}
	for _, r := range m.stored.Open() {
		m.factsOf(r.Txn).open = true
	}
}

func (m *monitor) demand(ok bool, what any, problem string) {
	if !ok {
		m.World.Failf(paxosRules, "node %d has %q, but %s", m.id, fmt.Sprintf("%.200v", what), problem)
	}
}

func unstamped(d machine.Data) machine.Data { return d.(core.Stamped).Data }

func (m *monitor) step(in machine.Input, node machine.Machine, out *machine.Output) {
	received := m.input(in)
	for _, s := range out.Sends {
		if d, ok := unstamped(s.Message).(twopc.Decision); ok {
			m.checkOutcome(d, received)
		}
	}
	for _, r := range out.Replies {
		if e, ok := r.Result.(twopc.Ended); ok && e.Outcome != twopc.OutcomeUnknown {
			m.checkOutcome(twopc.Decision(e), received)
		}
	}
	for _, r := range out.Records {
		m.checkRecord(unstamped(r), received)
		m.store(r, out.Seq)
	}
	for _, s := range out.Sends {
		m.checkMessage(unstamped(s.Message))
		m.checkDurable(unstamped(s.Message), s.After)
	}
	for _, r := range out.Replies {
		m.checkDurable(r.Result, r.After)
	}
	m.setTimers(out)
	if m.steps++; m.steps%128 == 0 { // these read the whole state
		m.checkTimers(node.(*core.Node))
		m.checkSummary()
	}
}

// input records an input, and returns its message or nil.
func (m *monitor) input(in machine.Input) (received machine.Data) {
	switch in := machine.Value(in).(type) {
	case machine.Persisted:
		m.persisted = in.Seq
	case machine.Fire:
		delete(m.timers, in.Timer)
	case machine.Receive:
		received = unstamped(in.Message)
		switch r := received.(type) {
		case core.Report:
			b := ballot{r.Txn, r.Promised}
			m.reports[b] = append(m.reports[b], report{r, in.From})
		case twopc.Ack:
			m.acks[r.Txn] = m.acks[r.Txn].With(in.From)
		}
	}
	return received
}

func (m *monitor) isMajority(nodes twopc.NodeSet) bool { return 2*len(nodes) > m.acceptors }

// checkOutcome demands that all nodes have one outcome, and that a leader has it from a majority.
func (m *monitor) checkOutcome(d twopc.Decision, received machine.Data) {
	f := m.factsOf(d.Txn)
	f.outcome = cmp.Or(f.outcome, d.Outcome)
	m.demand(f.outcome == d.Outcome, d, "an earlier step had the other outcome")
	m.demand(d.Outcome == twopc.Aborted || f.voters.Within(f.voted), d, "not all voters have voted")
	if last, ok := received.(core.Report); ok {
		var accepted twopc.NodeSet
		for _, r := range m.reports[ballot{d.Txn, last.Promised}] {
			if r.Accepted == r.Promised && r.Outcome() == d.Outcome {
				accepted = accepted.With(r.from)
			}
		}
		m.demand(m.isMajority(accepted), d, "no majority has accepted that in one ballot")
	}
}

func (m *monitor) checkRecord(record, received machine.Data) {
	switch r := record.(type) {
	case core.VotersRecord:
		f := m.factsOf(r.Txn)
		f.voters, f.open = r.Voters, true
		m.demand(r.Voters.Has(m.id), r, "the coordinator must be a voter")
	case core.EndRecord:
		f := m.factsOf(r.Txn)
		f.open = false
		m.demand(f.outcome != twopc.Committed || f.voters.Within(m.acks[r.Txn].With(m.id)), r, "not all voters have acknowledged the commit")
	case twopc.CommittedRecord:
		m.checkOutcome(twopc.Decision{Txn: r.Txn, Outcome: twopc.Committed}, received)
	case twopc.AbortedRecord:
		m.checkOutcome(twopc.Decision{Txn: r.Txn, Outcome: twopc.Aborted}, received)
		m.demand(received != nil || m.stored.State(r.Txn) != twopc.BranchPrepared, r, "the branch has voted, and has received no outcome")
	case core.Report:
		m.checkAcceptor(r, received)
	}
}

// checkAcceptor demands that an acceptor keeps its promises and what it has accepted.
func (m *monitor) checkAcceptor(r core.Report, received machine.Data) {
	old := m.stored.Report(r.Txn)
	m.demand(r.Yes.Within(m.factsOf(r.Txn).voted), r, "not all of those have voted")
	switch in := received.(type) {
	case core.Vote:
		m.demand(old.Promised.Round == 0, r, "it has promised to accept no more votes")
	case core.Claim:
		m.demand(r.Promised == in.Ballot && r.Accepted == old.Accepted && old.Yes.Within(r.Yes), r, "a claim must change only its promise")
	case core.Proposal:
		m.demand(in.Ballot.Compare(old.Promised) >= 0, r, "it has promised a higher ballot")
		m.demand(r.Promised == in.Ballot && r.Accepted == in.Ballot && r.Yes.Equal(in.Yes), r, "that is not what was proposed")
	}
}

func (m *monitor) checkMessage(message machine.Data) {
	switch s := message.(type) {
	case core.Vote:
		f := m.factsOf(s.Txn)
		f.voted = f.voted.With(m.id)
		m.demand(s.Voters.Equal(f.voters), s, "the coordinator has other voters")
	case core.Proposal:
		m.checkProposal(s)
	case core.Gone:
		m.demand(!m.factsOf(s.Txn).open, s, "its coordinator has not ended it")
	}
}

// checkProposal demands the values of the highest ballot that the first majority has reported.
func (m *monitor) checkProposal(p core.Proposal) {
	var promised twopc.NodeSet
	var highest paxos.Ballot
	yes := map[paxos.Ballot]twopc.NodeSet{}
	for _, r := range m.reports[ballot{p.Txn, p.Ballot}] {
		if m.isMajority(promised) {
			break
		}
		promised = promised.With(r.from)
		yes[r.Accepted] = yes[r.Accepted].Union(r.Yes)
		if r.Accepted.Compare(highest) > 0 {
			highest = r.Accepted
		}
	}
	m.demand(m.isMajority(promised), p, "no majority has promised that ballot")
	m.demand(p.Yes.Equal(yes[highest]), p, "the highest reported ballot has other values")
	m.demand(len(p.Yes) == 0 || p.Voters.Equal(m.factsOf(p.Txn).voters), p, "the coordinator has other voters")
}

func (m *monitor) setTimers(out *machine.Output) {
	for _, change := range out.Timers {
		if change.Stop {
			delete(m.timers, change.Timer)
		} else {
			m.timers[change.Timer] = true
		}
	}
}

// checkTimers demands that the node finishes what it keeps, even if no other node does.
func (m *monitor) checkTimers(n *core.Node) {
	timed := map[twopc.Txn]bool{}
	for timer := range m.timers {
		timed[timer.(core.Timer).Txn] = true
	}
	const none = "no timer for it"
	for _, t := range n.Transactions() {
		m.demand(timed[t.Txn], t, none)
	}
	for _, b := range n.Branches() {
		m.demand(timed[b.Txn] || b.State == twopc.BranchCommitted || b.State == twopc.BranchAborted, b, none)
	}
	for _, l := range n.Leads() {
		m.demand(timed[l.Txn], l, none)
	}
	for _, r := range n.Reports() {
		m.demand(timed[twopc.Txn{Coordinator: r.Txn.Coordinator}], r, none)
	}
}
