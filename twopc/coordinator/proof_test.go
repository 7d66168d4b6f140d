//go:build proof

package coordinator

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// TestTheoremsHoldInRuns follows real coordinators with the theorems of package
// decision. So it checks their assumptions about the code around that package. Each
// call that reaches a database must also be a step of the rules.
func TestTheoremsHoldInRuns(t *testing.T) {
	var all prooftest.Coverage
	var begin []func() *prooftest.Behavior
	for last := range 3 {
		begin = append(begin, all.Behaviors(t, decision.Rules, map[string]string{"Branches": fmt.Sprint("0..", last)}))
	}
	transactions, verdicts := 0, map[decision.Verdict]int{}
	eachTransaction(t, 60, func(txn *tracedTxn, events []event) error {
		transactions++
		r := &provedRun{txn: txn, log: logEntry{"unknown", "none"}, copy: logEntry{"unknown", "none"}, verdicts: verdicts}
		return begin[len(txn.branches)-1]().Continue(func() { r.follow(events) })
	})
	t.Logf("%d transactions; verdicts of recovery: %v", transactions, verdicts)
	// Each of these is reached dozens of times. The others are too rare to demand.
	for _, v := range []decision.Verdict{
		decision.AbortIsRecorded, decision.CommitAwaitsFirst, decision.CommitIsRecorded,
		decision.InProgress, decision.IncarnationIsMissing, decision.NoBranchHasCommitted,
	} {
		require.Positive(t, verdicts[v], "verdict %d", v)
	}
	t.Chdir("internal/decision")
	all.Check(t)
}

// provedRun follows one transaction.
type provedRun struct {
	txn       *tracedTxn
	log, copy logEntry
	// owner is nil before it starts, and after a restore.
	owner   *decision.Owner
	isNoted bool
	// orphan is the evidence of a round that has found no decision at the earliest
	// time. It sees each listing, and so all that any real round has seen.
	orphan   *decision.Evidence
	verdicts map[decision.Verdict]int
}

var (
	records      = map[string]decision.Record{"none": decision.NoRecord, "commit": decision.CommitRecord, "abort": decision.AbortRecord}
	incarnations = map[string]decision.Incarnation{"unknown": decision.Missing, "open": decision.Open, "fenced": decision.Fenced}
)

func (r *provedRun) follow(events []event) {
	begins := slices.IndexFunc(events, func(e event) bool { return r.txn.entryIn(e.ledger).incarnation != "unknown" })
	proof.Rule(`Open`)
	r.log.incarnation = "open"
	isReplaced := false
	for _, e := range events[begins:] {
		// After a restore, events have the old log until the next process starts.
		if _, ok := e.what.(started); ok || !isReplaced {
			isReplaced = false
			r.readLog(e.ledger)
		}
		switch what := e.what.(type) {
		case started:
			r.findOrphan(e.ledger)
		case backedUp:
			proof.Rule(`Backup`)
			r.copy = r.log
		case restored:
			proof.Rule(`Restore`)
			r.log, r.owner, r.orphan, isReplaced = r.copy, nil, nil, true
		case *survey:
			r.recovers(what)
		case ownerChanged:
			if what.txn == r.txn.id {
				r.ownerBecomes(what.owner)
				r.findOrphan(e.ledger)
			}
		case returned:
			if what.txn == r.txn.id {
				r.returns(what.err)
			}
		default:
			r.atDatabase(what)
		}
	}
}

func (r *provedRun) atDatabase(what any) {
	switch what := what.(type) {
	case requested:
		if what.branch.txn == r.txn && what.method != "Prepare" {
			proof.Rule("Tell"+what.method+"($1)", what.branch.index())
		}
	case executed:
		if rule := map[string]string{"Prepare": "Vote", "Commit": "Commit"}[what.method]; what.branch.txn == r.txn && rule != "" {
			proof.Rule(rule+"($1)", what.branch.index())
		}
	case listed:
		if what.branch.txn == r.txn && r.orphan != nil {
			decision.RecoveryScans(*r.orphan, what.branch.index())
		}
	}
}

// readLog applies the records that the log has got since the last event.
func (r *provedRun) readLog(l *ledger) {
	_, hasNote := l.decisions[noteDeputy.id(r.txn.id)]
	if hasNote && !r.isNoted {
		r.notes(false)
	}
	steps := r.log.stepsTo(r.txn.entryIn(l))
	for _, step := range steps {
		switch {
		case step.incarnation != r.log.incarnation:
			proof.Rule(`Close($1)`, step.incarnation)
		case step.decision == "none":
			r.writes(decision.EndRecord)
		default:
			r.writes(records[step.decision])
		}
		r.log = step
	}
	if len(steps) > 0 {
		r.findOrphan(l)
	}
}

func (r *provedRun) writes(record decision.Record) {
	decision.LogApplies(records[r.log.decision], record, incarnations[r.log.incarnation])
}

func (r *provedRun) notes(hasDeputy bool) {
	*r.owner = decision.OwnerNotes(*r.owner, hasDeputy)
	r.isNoted = true
}

// findOrphan reads the log as a round would that began now.
func (r *provedRun) findOrphan(l *ledger) {
	e := (&survey{ledger: l}).evidence(r.txn.id)
	if r.owner != nil && r.log.incarnation == "open" {
		e.IsOwn, e.HasBegun = true, true
		e.IsLive = r.owner.Step() != decision.Abort && r.owner.Step() != decision.LogEnd
	}
	decision.RecoveryReads(e)
	if e.Entry == decision.NoRecord && e.Incarnation != decision.Missing && !e.IsDriven() {
		r.orphan = &e
	}
}

// ownerBecomes finds the call that has led to a state of the owner, and makes it
// through its theorem.
func (r *provedRun) ownerBecomes(now decision.Owner) {
	if r.owner == nil {
		r.owner = new(decision.OwnerStarts(len(r.txn.branches)))
	}
	switch before := *r.owner; {
	case before == now:
	case before.Leaders() != now.Leaders():
		r.notes(true)
	case before.Step() == decision.Prepare && now.Step() == decision.Abort:
		*r.owner = decision.OwnerGivesUp(before)
	case now.Step() == decision.Abort:
		r.writes(decision.CommitRecord)
		*r.owner = decision.OwnerProceeds(before, decision.Rejected)
	case now.Step() == decision.Leave:
		*r.owner = decision.OwnerProceeds(before, decision.Uncertain)
	default:
		*r.owner = decision.OwnerProceeds(before, decision.Succeeded)
	}
	proof.Assert("the owner of the proof is the real one", *r.owner == now)
	for b := range r.txn.branches {
		decision.OwnerActs(now, b)
	}
}

func (r *provedRun) returns(err error) {
	_, result := decision.OwnerReports(*r.owner)
	proof.Assert("Run returns nil only for Committed", err != nil || result == decision.Committed)
	proof.Assert("Run returns ErrAborted only for Aborted", !errors.Is(err, ErrAborted) || result == decision.Aborted)
}

// recovers checks the evidence and the plan of a real round.
func (r *provedRun) recovers(s *survey) {
	if !slices.ContainsFunc(s.findings(), func(f finding) bool { return f.ID == r.txn.id }) {
		return
	}
	e, branches := s.evidence(r.txn.id), len(r.txn.branches)
	r.verdicts[e.Verdict()]++
	for b := range branches {
		decision.RecoveryActs(e, b, branches)
	}
	if e.Action() != decision.CommitBranches || e.Entry != decision.CommitRecord {
		return
	}
	p := s.plan(r.txn.id, true)
	proof.Assert("the plan has the order of the evidence", p.order == e.Order(branches) && len(p.calls) == branches)
	for i, call := range p.calls {
		proof.Assert("the plan has the branches in the order of their owner", call.branch == r.txn.branches[i].id)
	}
	// The round would get this far if it made only the calls that have succeeded before.
	for order := p.order; ; order = decision.OrderAdvances(order) {
		from, to := order.Next()
		decision.OrderCommits(order, from)
		if order.IsComplete() || !proof.Holds(`$1..($2 - 1) \subseteq committed`, from, to) {
			return
		}
	}
}
