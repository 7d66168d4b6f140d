package assumed

import (
	"slices"

	"github.com/tenet-go/tenet/internal/tap"
)

// transaction is what a run knows about a transaction of twopc/coordinator.
type transaction struct {
	id       string
	branches []*branch
	// asked has the branches in the order of their calls of Prepare.
	asked []*branch
	// owner is the last state of its owner, and has no step before the first.
	owner tap.Owner
	// isRecorded means that some log has accepted its commit record, and isRejected
	// that its owner was told that none ever will.
	isRecorded, isRejected bool
	// note is its first note, or nil.
	note *tap.Logged
	// isOutside means that the proof says nothing about it any more.
	isOutside bool
}

// coordinatorLog is the history of the log of one cluster.
type coordinatorLog struct {
	// reached has the time at which the log has reached each clock, by Run.events.
	reached map[uint64]uint64
	// decisions has the records about each transaction, without its notes.
	decisions map[string][]tap.Logged
}

func newCoordinatorLog() coordinatorLog {
	return coordinatorLog{reached: map[uint64]uint64{}, decisions: map[string][]tap.Logged{}}
}

// entryAt returns the log's entry for a transaction at a clock. It reports false if the
// log had processed no record about it.
func (l *coordinatorLog) entryAt(txn string, clock uint64) (tap.RecordKind, bool) {
	for _, r := range slices.Backward(l.decisions[txn]) {
		if r.Clock <= clock {
			return r.After, true
		}
	}
	return tap.NoRecord, false
}

// coordinator checks what package twopc/coordinator passes to its proved decisions.
type coordinator struct {
	checker
	cluster *cluster
	// isRestored means that the log has begun with entries.
	isRestored bool
}

func (c *coordinator) note(event any) {
	c.run.events++
	switch e := event.(type) {
	case tap.Owner:
		if t := c.covered(e.Txn); t != nil {
			c.ownerBecomes(t, e)
		}
	case tap.Logged:
		c.cluster.log.reached[e.Clock] = c.run.events
		if t := c.covered(e.Txn); t != nil {
			c.logged(t, e)
		}
	case tap.Evidence:
		if t := c.covered(e.Txn); t != nil {
			c.checkEvidence(t, e)
		}
	case tap.Resolving:
		c.scope(NoResolve, false)
		if t := c.covered(e.Txn); t != nil {
			t.isOutside = true
		}
	default:
		c.atDatabase(event)
	}
}

// covered returns a transaction that has branches and is inside the proof, or nil.
func (c *coordinator) covered(txn string) *transaction {
	if t := c.run.transactions[txn]; t != nil && !t.isOutside {
		return t
	}
	return nil
}

// ownerBecomes infers the answer that the owner has got from its change of state.
func (c *coordinator) ownerBecomes(t *transaction, now tap.Owner) {
	before := t.owner
	t.owner = now
	beginsAgain := now.Step == tap.StepPrepare && before.Step != "" && (before.Step != tap.StepPrepare || now.Done < before.Done)
	c.require(OneOwner, !beginsAgain, "%s gets a second owner", t.id)

	switch now.Step {
	case tap.StepPrepare, tap.StepLogCommit:
		c.checkPrepared(t, now)
	case tap.StepCommit, tap.StepLogEnd:
		c.require(TrueLogAnswers, t.isRecorded, "the owner of %s commits, but the log has no commit record", t.id)
		committed := count(t.branches, isCommitted)
		c.require(FinalCommits, committed >= now.Done, "the owner of %s counts %d committed branches, but there are %d", t.id, now.Done, committed)
	case tap.StepAbort:
		if before.Step == tap.StepLogCommit {
			t.isRejected = true
			c.require(TrueLogAnswers, !t.isRecorded, "the owner of %s aborts, but the log has its commit record", t.id)
		}
	case tap.StepLeave:
	}
}

func (c *coordinator) checkPrepared(t *transaction, owner tap.Owner) {
	counted := owner.Done
	if owner.Step == tap.StepLogCommit {
		counted = len(t.asked)
		c.require(OneOwner, counted == len(t.branches), "the owner of %s has prepared %d of its %d branches", t.id, counted, len(t.branches))
	}
	prepared := count(t.branches, isPrepared)
	c.require(TruePrepares, prepared >= counted, "the owner of %s counts %d prepared branches, but there are %d", t.id, counted, prepared)
}

func (c *coordinator) logged(t *transaction, r tap.Logged) {
	c.require(StoredEntries, r.After == r.Decided, "the entry of %s becomes %q, but Apply returns %q", t.id, r.After, r.Decided)
	if r.Kind == tap.ExpireRecord {
		c.require(AbortsExpire, r.Before == tap.AbortRecord || r.Before == tap.NoRecord, "the %s record of %s expires", r.Before, t.id)
	}
	if r.IsNote {
		c.loggedNote(t, r)
		return
	}
	log := &c.cluster.log
	if stored, isKnown := log.entryAt(t.id, r.Clock); isKnown {
		c.requireUnless(c.cluster.hasLostData, StoredEntries, r.Before == stored, "the entry of %s was %q, and is now %q", t.id, stored, r.Before)
	}
	log.decisions[t.id] = append(log.decisions[t.id], r)

	switch {
	case r.Kind == tap.CommitRecord && r.After == tap.CommitRecord:
		t.isRecorded = true
		c.require(TrueLogAnswers, !t.isRejected, "the log accepts the commit record of %s, whose owner has aborted", t.id)
		c.checkCommitRecord(t, r.Resources)
	case r.Kind == tap.EndRecord && r.Before == tap.CommitRecord:
		c.require(FinalCommits, count(t.branches, isCommitted) == len(t.branches), "%s ends before all of its branches have committed", t.id)
	}
}

// checkCommitRecord compares the order only of the leaders: the other branches are
// always called together.
func (c *coordinator) checkCommitRecord(t *transaction, listed []string) {
	asked, leaders := resourcesOf(t.asked), t.owner.Leaders
	isComplete := slices.Equal(sorted(listed), sorted(asked)) && len(asked) >= leaders
	c.require(FullCommitRecord, isComplete && slices.Equal(listed[:leaders], asked[:leaders]),
		"the commit record of %s lists %v, but its owner has prepared %v", t.id, listed, asked)
}

func (c *coordinator) loggedNote(t *transaction, r tap.Logged) {
	if r.Kind == tap.ExpireRecord {
		entry, _ := c.cluster.log.entryAt(t.id, r.Clock)
		c.require(TrueNotes, entry != tap.CommitRecord, "the note of %s expires before its commit record", t.id)
		return
	}
	if t.note != nil { // any record may be repeated
		c.require(OneNote, slices.Equal(r.Resources, t.note.Resources), "%s has notes about %v and %v", t.id, t.note.Resources, r.Resources)
		return
	}
	t.note = &r
	c.require(OneNote, len(t.asked) == 0 && len(t.branches) > 1, "%s gets a note with %d branches, of which %d were asked to prepare", t.id, len(t.branches), len(t.asked))
	isTrue := count(t.branches, isUnchanged) == len(t.branches)
	if hasDeputy := len(r.Resources) > 0; hasDeputy {
		isTrue = t.branches[0].isUnchanged && t.owner.Leaders == 2
	}
	c.require(TrueNotes, isTrue, "the note of %s about %v is false", t.id, r.Resources)
}

func (c *coordinator) checkEvidence(t *transaction, e tap.Evidence) {
	log, hasLostData := &c.cluster.log, c.cluster.hasLostData
	// A restored log has entries from before its history.
	if entry, isKnown := log.entryAt(t.id, e.Clock); isKnown || !c.isRestored {
		c.requireUnless(hasLostData, TrueEvidence, e.Entry == entry, "recovery reads the entry %q of %s, but the log had %q", e.Entry, t.id, entry)
	}
	for _, id := range e.Listed {
		b := c.run.branches[id]
		c.requireUnless(hasLostData, LateScans, b != nil && b.listed > log.reached[e.Clock], "recovery takes %s for prepared, but no scan has listed it after the log that it reads", id)
	}

	hasDeputy := t.note != nil && len(t.note.Resources) > 0
	isUnchanged := t.note != nil && !hasDeputy
	isTrue := (!e.HasDeputy || hasDeputy) && (!e.IsUnchanged || isUnchanged)
	isKept := e.HasDeputy || !hasDeputy || e.Entry != tap.CommitRecord
	c.require(TrueNotes, isTrue && isKept, "recovery has the evidence %+v, but the note is %+v", e, t.note)

	isAborting := t.owner.Step == tap.StepAbort
	c.require(TrueMemory, (!e.RemembersAbort || isAborting) && (!e.RemembersCommit || t.isRecorded), "recovery has the evidence %+v, but the owner is %+v", e, t.owner)
	if e.IsLeft {
		c.require(OwnerDecides, isAborting || t.isRecorded, "the owner of %s has ended at the step %s", t.id, t.owner.Step)
	}
}
