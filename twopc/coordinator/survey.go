package coordinator

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/twopc"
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

// action is what recovery does about a transaction.
type action uint8

const (
	leave action = iota
	logAbort
	abortBranches
	commitBranches
)

type finding struct {
	Transaction
	action action
	// ended means that each resource in the commit record has confirmed its commit.
	ended bool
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
		state, action, reason := s.classify(id)
		if s.isDriven(id) {
			action = leave
		}
		if err := s.failures[id]; err != nil {
			reason += "; " + err.Error()
		}
		found = append(found, finding{Transaction: Transaction{id, state, reason, s.prepared[id]}, action: action})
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

// isDriven reports whether a transaction is the job of its own goroutine, or of
// another node.
func (s *survey) isDriven(txn string) bool {
	in := parentOf(txn)
	if in == s.own {
		return s.live[txn] || numberOf(txn) >= s.core.Next()
	}
	return s.live[txn] || s.ledger.incarnations[in].kind == kindOpen
}

// isConfirmed reports whether this incarnation remembers that Commit has
// succeeded for each branch. The end record reaches the log only later.
func (s *survey) isConfirmed(txn string) bool {
	if parentOf(txn) != s.own {
		return false
	}
	t := twopc.Txn{Coordinator: coreID, Epoch: s.core.Epoch(), Number: numberOf(txn)}
	// The core keeps a committed transaction until the last acknowledgment.
	return s.core.Outcome(t) == twopc.Committed && s.core.Phase(t) == twopc.Absent
}

func (s *survey) classify(txn string) (State, action, string) {
	d := s.ledger.decisions[txn]
	_, known := s.ledger.incarnations[parentOf(txn)]
	switch {
	case d.kind == kindAbort:
		return Aborting, abortBranches, "the log has an abort record"
	case d.kind == kindForce:
		return Committing, commitBranches, "an operator has committed it"
	case d.kind == kindCommit && !s.hasFirst(txn) && s.unscanned(d.resources[0]) != "":
		return Committing, leave, "the first branch must commit first, but " + s.unscanned(d.resources[0])
	case d.kind == kindCommit && s.unscanned(s.deputy(txn)...) != "":
		return Committing, leave, "the first branch with changes must commit first, but " + s.unscanned(s.deputy(txn)...)
	case d.kind == kindCommit:
		return Committing, commitBranches, cmp.Or(s.unscanned(d.resources...), "the log has a commit record")
	case s.isDriven(txn):
		return Undecided, leave, "its coordinator is working on it, or has not been taken over yet"
	case logOf(txn) != s.ledger.id:
		return Unvouched, leave, "it belongs to another log: the data directory was lost, or another application has the same Config.Name; " + s.advice(txn)
	case !known:
		return Unvouched, leave, "the log lacks its incarnation: the data directory may be an old copy; " + s.advice(txn)
	}
	if parentOf(txn) == s.own {
		switch s.core.Outcome(twopc.Txn{Coordinator: coreID, Epoch: s.core.Epoch(), Number: numberOf(txn)}) {
		case twopc.Aborted:
			return Aborting, abortBranches, "a branch was prepared after its abort"
		case twopc.Committed:
			return Committing, commitBranches, "a resource has lost a commit"
		case twopc.OutcomeUnknown:
		}
	}
	return s.classifyOrphan(txn)
}

// classifyOrphan handles a transaction that has no record, and cannot get a commit
// record any more. The log may have lost one, so only the first branch can tell.
func (s *survey) classifyOrphan(txn string) (State, action, string) {
	if s.hasFirst(txn) {
		return Aborting, logAbort, "it has no commit record, and no branch has committed"
	}
	branches := sortedKeys(s.prepared[txn])
	_, firstIsUnchanged := s.ledger.decisions[noteDeputy.id(txn)]
	if firstIsUnchanged && (s.deputy(txn) == nil || slices.ContainsFunc(branches, s.isDeputy)) {
		return Aborting, logAbort, "it has no commit record, and no branch with changes has committed"
	}
	first, _ := indexesOf(branches[0])
	if why := cmp.Or(s.unscanned(s.resourceAt(txn, first)), s.unscanned(s.deputy(txn)...)); why != "" {
		return Undecided, leave, "the outcome depends on the first branch, but " + why
	}
	return Unvouched, leave, "the log lacks its decision: the data directory may be an old copy; " + s.advice(txn)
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
	var decisions, incarnations []entry
	for _, id := range sortedKeys(s.ledger.decisions) {
		if d := s.ledger.decisions[id]; !s.needs(d) {
			decisions = append(decisions, d)
		}
	}
	busy := s.busy()
	for _, id := range sortedKeys(s.ledger.incarnations) {
		if in := s.ledger.incarnations[id]; in.kind == kindFence && !busy[id] && s.unscanned(in.resources...) == "" {
			incarnations = append(incarnations, in)
		}
	}
	return slices.Concat(dropOldest(decisions, keptDecisions, kindExpire), dropOldest(incarnations, keptIncarnations, kindRetire))
}

// needs reports whether a decision or note must stay, however old it is.
func (s *survey) needs(d entry) bool {
	switch txn := subjectOf(d.id); {
	case d.kind == kindCommit:
		return true // until its resources confirm it
	case noteLost.marks(d.id):
		return true // until an operator has seen it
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

// decision returns an abort or force record, which lasts until all resources that
// may have a branch were scanned.
func (s *survey) decision(k kind, txn string) record {
	resources := s.ledger.incarnations[parentOf(txn)].resources
	if resources == nil {
		resources = sortedKeys(s.scans)
	}
	return record{kind: k, id: txn, resources: resources}
}
