package coordinator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/coordinator/internal/decision"
)

// A prepare request may take effect long after its transaction has ended. The log
// keeps this many of the newest entries for such branches. A branch that is later
// still is Unvouched.
const (
	keptIncarnations = 64
	keptDecisions    = 1024
)

// survey is the input of a round of recovery, whose decisions are pure functions
// of it. Its parts are collected in the order of the fields. In particular, the
// log is read before the resources, so a missing branch of a committed transaction
// is not one that is yet to be prepared.
type survey struct {
	// This process: its open incarnation, if any, and the transactions it drives.
	own  string
	core *twopc.Coordinator
	live map[string]bool
	// failures has an error for each live transaction that is retrying a branch.
	failures map[string]error
	doubts   map[string]error // by branch

	ledger *ledger

	scans    map[string]error             // by resource
	prepared map[string]map[string]string // Transaction.Branches by transaction
}

// add notes the application's branches among those that a resource has listed.
func (s *survey) add(application, resource string, branches []string) {
	for _, id := range branches {
		if !validBranch.MatchString(id) || applicationOf(id) != application && logOf(id) != s.ledger.id {
			continue
		}
		txn := parentOf(id)
		if s.prepared[txn] == nil {
			s.prepared[txn] = map[string]string{}
		}
		// Resources on one server may list each other's branches.
		if _, index := indexesOf(id); s.prepared[txn][id] == "" || s.resourceAt(txn, index) == resource {
			s.prepared[txn][id] = resource
		}
	}
}

// resourceAt returns the name for an index in a branch ID, or "".
func (s *survey) resourceAt(txn string, index int) string {
	if names := s.ledger.incarnations[parentOf(txn)].resources; index < len(names) {
		return names[index]
	}
	return ""
}

// branchAt returns the ID of a transaction's branch at a resource, or "" if the
// log lacks the indexes.
func (s *survey) branchAt(txn, first, resource string) string {
	names := s.ledger.incarnations[parentOf(txn)].resources
	i, j := slices.Index(names, first), slices.Index(names, resource)
	if i < 0 || j < 0 {
		return ""
	}
	return branchID(txn, i, j)
}

// deputy returns the resource of a transaction's deputy, if it has one.
func (s *survey) deputy(txn string) []string {
	return s.ledger.decisions[noteDeputy.id(txn)].resources
}

func (s *survey) isDeputy(branch string) bool {
	txn := parentOf(branch)
	_, index := indexesOf(branch)
	return slices.Contains(s.deputy(txn), s.resourceAt(txn, index))
}

// unscanned returns why the branches of one of these resources are unknown, or "".
func (s *survey) unscanned(resources ...string) string {
	for _, name := range resources {
		switch err, configured := s.scans[name]; {
		case !configured:
			return fmt.Sprintf("resource %q is missing from Config.Resources", name)
		case err != nil:
			return fmt.Sprintf("resource %q is unavailable: %v", name, err)
		}
	}
	return ""
}

type finding struct {
	Transaction
	action decision.Action
	// ended means that each resource in the commit record has confirmed its commit,
	// or assumes it for the reason in doubt.
	ended bool
	doubt error
}

// findings returns the unfinished transactions, sorted by ID.
func (s *survey) findings() []finding {
	unfinished := maps.Clone(s.prepared)
	for id, d := range s.ledger.decisions {
		if d.kind == kindCommit && (s.unscanned(d.resources...) != "" || !s.isDriven(id) || s.failures[id] != nil) {
			unfinished[id] = s.prepared[id]
		}
	}
	for id := range s.failures {
		unfinished[id] = s.prepared[id]
	}
	var found []finding
	for _, id := range sortedKeys(unfinished) {
		e := s.evidence(id)
		state, reason := s.describe(id, e.Verdict())
		if err := s.failures[id]; err != nil {
			reason += "; " + err.Error()
		}
		found = append(found, finding{Transaction: Transaction{id, state, reason, s.prepared[id]}, action: e.Action()})
	}
	return found
}

// damaged returns the transactions that have lost a branch, sorted by ID.
func (s *survey) damaged() (list []Transaction) {
	losses := s.losses()
	for _, id := range sortedKeys(losses) {
		list = append(list, Transaction{ID: id, State: Damaged, Reason: describeLoss(losses[id])})
	}
	return list
}

// ownership returns the part of the evidence that says who is in charge of a
// transaction.
func (s *survey) ownership(txn string) decision.Evidence {
	e := decision.Evidence{IsOwn: parentOf(txn) == s.own, IsLive: s.live[txn], Incarnation: s.ledger.incarnationOf(txn)}
	e.HasBegun = e.IsOwn && numberOf(txn) < s.core.Next()
	return e
}

func (s *survey) isDriven(txn string) bool { return s.ownership(txn).IsDriven() }

// evidence returns all that the survey knows about a transaction.
func (s *survey) evidence(txn string) decision.Evidence {
	e := s.ownership(txn)
	if e.IsOwn {
		switch s.core.Outcome(s.inCore(txn)) {
		case twopc.Aborted:
			e.Remembered = decision.Aborted
		case twopc.Committed:
			e.Remembered = decision.Committed
		case twopc.OutcomeUnknown:
		}
	}
	e.Entry = s.ledger.decisions[txn].kind.asRecord()
	if note, noted := s.ledger.decisions[noteDeputy.id(txn)]; noted && note.resources == nil {
		e.Note = decision.Unchanged
	} else if noted {
		e.Note = decision.HasDeputy
	}
	listed := sortedKeys(s.prepared[txn])
	e.IsListed = len(listed) > 0
	e.First = decision.Sighting{IsListed: slices.ContainsFunc(listed, isFirst), IsScanned: s.unscanned(s.firstResource(txn)) == ""}
	e.Deputy = decision.Sighting{IsListed: slices.ContainsFunc(listed, s.isDeputy), IsScanned: s.unscanned(s.deputy(txn)...) == ""}
	return e
}

// inCore returns the core's name for a transaction of this process's incarnation.
func (s *survey) inCore(txn string) twopc.Txn {
	return twopc.Txn{Coordinator: coreID, Epoch: s.core.Epoch(), Number: numberOf(txn)}
}

// firstResource returns the resource of a transaction's first branch, or "".
func (s *survey) firstResource(txn string) string {
	if d := s.ledger.decisions[txn]; d.kind == kindCommit {
		return d.resources[0]
	}
	if listed := sortedKeys(s.prepared[txn]); len(listed) > 0 {
		first, _ := indexesOf(listed[0])
		return s.resourceAt(txn, first)
	}
	return ""
}

// isConfirmed reports whether this incarnation remembers that Commit has
// succeeded for each branch. The end record reaches the log only later.
func (s *survey) isConfirmed(txn string) bool {
	if parentOf(txn) != s.own {
		return false
	}
	t := s.inCore(txn)
	// The core keeps a committed transaction until the last acknowledgment.
	return s.core.Outcome(t) == twopc.Committed && s.core.Phase(t) == twopc.Absent
}

// describe returns a verdict as an operator sees it.
func (s *survey) describe(txn string, v decision.Verdict) (_ State, reason string) {
	first, deputy := s.firstResource(txn), s.deputy(txn)
	switch v {
	case decision.AbortIsRecorded:
		return Aborting, "the log has an abort record"
	case decision.CommitIsForced:
		return Committing, "an operator has committed it, or its commit was assumed"
	case decision.CommitAwaitsFirst:
		return Committing, "the first branch must commit first, but " + s.unscanned(first)
	case decision.CommitAwaitsDeputy:
		return Committing, "the first branch with changes must commit first, but " + s.unscanned(deputy...)
	case decision.CommitIsRecorded:
		return Committing, cmp.Or(s.unscanned(s.ledger.decisions[txn].resources...), "the log has a commit record")
	case decision.InProgress:
		return Undecided, "its coordinator is working on it, or has not been taken over yet"
	case decision.IncarnationIsMissing:
		if logOf(txn) != s.ledger.id {
			return Unvouched, "it belongs to another log: the data directory was lost, or another application has the same Config.Name; " + s.advice(txn)
		}
		return Unvouched, "the log lacks its incarnation: the data directory may be an old copy; " + s.advice(txn)
	case decision.AbortIsRemembered:
		return Aborting, "a branch was prepared after its abort"
	case decision.CommitIsRemembered:
		return Committing, "a resource has lost a commit"
	case decision.NoBranchHasCommitted:
		return Aborting, "it has no commit record, and no branch has committed"
	case decision.NoChangeHasCommitted:
		return Aborting, "it has no commit record, and no branch with changes has committed"
	case decision.OutcomeAwaitsLeader:
		return Undecided, "the outcome depends on the first branch, but " + cmp.Or(s.unscanned(first), s.unscanned(deputy...))
	default:
		return Unvouched, "the log lacks its decision: the data directory may be an old copy; " + s.advice(txn)
	}
}

// hasFirst reports whether the first branch of a transaction is prepared.
func (s *survey) hasFirst(txn string) bool {
	return slices.ContainsFunc(sortedKeys(s.prepared[txn]), isFirst)
}

func (s *survey) advice(txn string) string {
	if s.hasFirst(txn) {
		return "no branch has committed, so abort it if its coordinator is gone for good"
	}
	if deputy := s.deputy(txn); deputy != nil {
		return fmt.Sprintf("commit it if the changes of its branch at %q exist, and otherwise abort it", deputy[0])
	}
	return "its first branch was not found, so commit it if that branch's changes exist, and otherwise abort it"
}

// busy returns the incarnations that have prepared branches or commit records.
func (s *survey) busy() map[string]bool {
	busy := map[string]bool{}
	for txn := range s.prepared {
		busy[parentOf(txn)] = true
	}
	for txn, d := range s.ledger.decisions {
		if d.kind == kindCommit {
			busy[parentOf(txn)] = true
		}
	}
	return busy
}

// garbage returns the records that remove what the log no longer needs.
func (s *survey) garbage() batch {
	var decisions, receipts, incarnations []entry
	for _, id := range sortedKeys(s.ledger.decisions) {
		switch d := s.ledger.decisions[id]; {
		case s.needs(d):
		case noteReceipts.marks(id):
			receipts = append(receipts, d)
		default:
			decisions = append(decisions, d)
		}
	}
	busy := s.busy()
	for _, id := range sortedKeys(s.ledger.incarnations) {
		if in := s.ledger.incarnations[id]; in.kind == kindFence && !busy[id] && s.unscanned(in.resources...) == "" {
			incarnations = append(incarnations, in)
		}
	}
	return slices.Concat(
		dropOldest(receipts, 0, kindExpire),
		dropOldest(decisions, keptDecisions, kindExpire),
		dropOldest(incarnations, keptIncarnations, kindRetire),
	)
}

// needs reports whether a decision or note must stay, however old it is.
func (s *survey) needs(d entry) bool {
	switch txn := subjectOf(d.id); {
	case d.kind == kindCommit:
		return true // until its resources confirm it
	case noteLost.marks(d.id):
		return true // until an operator has seen it
	case noteReceipts.marks(d.id):
		return s.isDriven(txn) || s.ledger.decisions[txn].kind == kindCommit
	case noteDeputy.marks(d.id):
		everywhere := s.ledger.incarnations[parentOf(txn)].resources
		return s.prepared[txn] != nil || s.unscanned(everywhere...) != "" || s.isDriven(txn) || s.ledger.decisions[txn].kind == kindCommit
	}
	return s.prepared[d.id] != nil || s.unscanned(d.resources...) != ""
}

func dropOldest(entries []entry, keep int, k kind) (rs batch) {
	slices.SortStableFunc(entries, func(a, b entry) int { return cmp.Compare(a.changed, b.changed) })
	for _, e := range entries[:max(0, len(entries)-keep)] {
		rs = append(rs, record{kind: k, id: e.id})
	}
	return rs
}

// resolution returns an abort or force record, which lasts until all resources that
// may have a branch were scanned.
func (s *survey) resolution(k kind, txn string) record {
	resources := s.ledger.incarnations[parentOf(txn)].resources
	if resources == nil {
		resources = sortedKeys(s.scans)
	}
	return record{kind: k, id: txn, resources: resources}
}
