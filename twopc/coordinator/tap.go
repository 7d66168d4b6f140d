package coordinator

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// This file tells the simulator what package decision is given, so that it can check
// the assumptions of that package's proof. None of it runs in production.

var (
	tappedSteps = [...]tap.OwnerStep{
		decision.Prepare: tap.StepPrepare, decision.LogCommit: tap.StepLogCommit, decision.Commit: tap.StepCommit,
		decision.LogEnd: tap.StepLogEnd, decision.Abort: tap.StepAbort, decision.Leave: tap.StepLeave,
	}
	tappedRecords = [...]tap.RecordKind{
		decision.CommitRecord: tap.CommitRecord, decision.AbortRecord: tap.AbortRecord, decision.ForceRecord: tap.ForceRecord,
		decision.EndRecord: tap.EndRecord, decision.ExpireRecord: tap.ExpireRecord,
	}
)

// tapped is the observer in a simulation.
type tapped struct{ listener tap.Listener }

func (tapped) opened(store) {}

func (t tapped) owner(txn string, o decision.Owner) {
	done, _ := o.Branches()
	t.listener.Note(tap.Owner{Txn: txn, Step: tappedSteps[o.Step()], Done: done, Leaders: o.Leaders()})
}

func (t tapped) surveyed(s *survey) {
	for _, f := range s.findings() {
		e := s.evidence(f.ID)
		t.listener.Note(tap.Evidence{
			Txn:             f.ID,
			Clock:           s.ledger.clock,
			Entry:           tappedRecords[e.Entry],
			HasDeputy:       e.Note == decision.HasDeputy,
			IsUnchanged:     e.Note == decision.Unchanged,
			RemembersAbort:  e.Remembered == decision.Aborted,
			RemembersCommit: e.Remembered == decision.Committed,
			IsLeft:          e.IsOwn && !e.IsDriven() && e.Incarnation == decision.Open,
			Listed:          sortedKeys(s.prepared[f.ID]),
		})
	}
}

// ReportTo implements tap.Reporter.
func (r *replica) ReportTo(_ private.Key, listener tap.Listener) { r.listener = listener }

// applyAndReport is ledger.applyAll with an event for each record.
func (r *replica) applyAndReport(rs batch) (accepted string) {
	l := r.ledger
	for _, one := range rs {
		before := l.decisions[one.id].kind.asRecord()
		event := tap.Logged{Resources: one.resources}
		if one.kind >= kindCommit && !noteLost.marks(one.id) && !noteReceipts.marks(one.id) {
			decided, _ := decision.Apply(before, one.kind.asRecord(), l.incarnationOf(one.id))
			event.Txn = subjectOf(one.id)
			event.IsNote = noteDeputy.marks(one.id)
			event.Kind = tappedRecords[one.kind.asRecord()]
			event.Before = tappedRecords[before]
			event.Decided = tappedRecords[decided]
		}
		accepted += l.applyAll(batch{one})
		event.Clock = l.clock
		event.After = tappedRecords[l.decisions[one.id].kind.asRecord()]
		r.listener.Note(event)
	}
	return accepted
}
