package coordinator

import (
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc/coordinator"
)

const atomicity = "atomicity"

type state string

const (
	prepared  state = "prepared"
	committed state = "committed"
	aborted   state = "aborted"
)

type transaction struct {
	begun
	votes    int
	restores int // before it began
	// outcome is the first that a client or database has seen, and witness is which.
	outcome state
	witness string
	// lost means that it has lost a branch, and reported that an operator has seen it.
	lost, reported bool
}

type branch struct {
	txn      *transaction
	database string
	// visible is when its prepare request takes effect.
	visible time.Duration
	// empty means that it has no changes, so its database may forget it.
	empty bool
	// local means that it has committed, but not on the standby. Unless a commit
	// request confirms it before visible, a failover makes it prepared again.
	local bool
	// lost means that someone else has rolled it back.
	lost bool
}

// A formerPrimary is what a switchover leaves: a read-only server that gets no
// further changes.
type formerPrimary struct {
	prepared []string      // at the switchover
	until    time.Duration // when no connection leads to it any more
}

// foreignBranch belongs to another application. Every database lists it.
const foreignBranch = "tenet-00000000-00000000-0000000000000000-1-0000"

func (w *workload) observe(_ machine.NodeID, event any) {
	switch e := event.(type) {
	case begun:
		if w.txns[e.id] != nil {
			w.Failf("IDs are unique", "two transactions have the ID %s", e.id)
		}
		w.txns[e.id] = &transaction{begun: e, restores: w.restores}
		for i, id := range e.branches {
			w.branches[id] = &branch{txn: w.txns[e.id], database: e.Databases[i], empty: i == 0 && e.EmptyFirst}
		}
	case *emptiness:
		e.empty = w.branches[e.branch].empty
	case *request:
		switch {
		case w.reachesFormerPrimary(e):
			w.former[e.database].respond(e)
		case e.to == "":
			w.list(e)
		default:
			w.execute(e)
		}
	}
}

// switchOver promotes a replica that has all branches.
func (w *workload) switchOver(database string) {
	former := formerPrimary{until: w.Elapsed() + w.Jitter(2*time.Second)}
	for _, id := range slices.Sorted(maps.Keys(w.open)) {
		if w.branches[id].database == database && w.isPrepared(id) {
			former.prepared = append(former.prepared, id)
		}
	}
	w.former[database] = former
}

// reachesFormerPrimary spares the transactions that are not faulty, which must succeed.
func (w *workload) reachesFormerPrimary(q *request) bool {
	if w.Elapsed() >= w.former[q.database].until {
		return false
	}
	b := w.branches[q.branch]
	isExposed := q.to == "" || b != nil && b.database == q.database && b.txn.Faulty
	return isExposed && w.oneIn(2)
}

// respond refuses all writes. A branch that was prepared after the switchover
// looks finished.
func (f formerPrimary) respond(q *request) {
	q.readOnly = true
	switch {
	case q.to == "":
		q.prepared = f.prepared
		q.err = nil
	case q.to != prepared && !slices.Contains(f.prepared, q.branch):
		q.err = nil
	}
}

func (w *workload) isPrepared(id string) bool {
	return w.open[id] && w.branches[id].visible <= w.Elapsed()
}

func (w *workload) list(q *request) {
	q.prepared, q.err = []string{foreignBranch}, nil
	for _, id := range slices.Sorted(maps.Keys(w.open)) {
		b := w.branches[id]
		if b.database != q.database || !w.isPrepared(id) {
			continue
		}
		if b.empty && b.txn.Faulty && w.oneIn(2) {
			delete(w.open, id) // the database has restarted
			continue
		}
		q.prepared, q.delay = append(q.prepared, id), w.Jitter(100*time.Millisecond)
	}
}

// execute may lose the request or the response of a faulty transaction. A prepare
// request without a response takes effect late.
func (w *workload) execute(q *request) {
	b := w.branches[q.branch]
	if b == nil || b.database != q.database {
		w.Failf("only own branches are touched", "%s is to be %s at database %s", q.branch, q.to, q.database)
		return
	}
	if b.txn.Faulty && q.to == prepared && w.oneIn(50) {
		w.switchOver(q.database)
	}
	if b.txn.Faulty && q.to != prepared && q.branch != b.txn.branches[0] && w.Elapsed() < w.outage {
		return
	}
	if q.to == committed && b.txn.Faulty && w.disturbCommit(q, b) {
		return
	}
	fails := b.txn.Faulty && w.oneIn(8)
	if b.txn.Faulty {
		q.delay = w.Jitter(150 * time.Millisecond)
	}
	if !fails {
		q.err = nil
	} else if w.oneIn(2) {
		return
	}
	switch {
	case q.to == prepared && fails:
		w.open[q.branch], b.visible = true, w.Elapsed()+w.Jitter(3*time.Second)
	case q.to == prepared:
		w.open[q.branch] = true
		b.txn.votes++
	case w.isPrepared(q.branch) || q.to == committed && b.local && w.open[q.branch]:
		delete(w.open, q.branch)
		if !b.empty {
			w.learn(b.txn, q.to, "database "+q.database)
		}
	}
}

// disturbCommit reports whether a commit request fails because of the database's
// standby or administrator.
func (w *workload) disturbCommit(q *request, b *branch) bool {
	switch isPrepared := w.isPrepared(q.branch); {
	case b.lost:
		q.err = coordinator.ErrBranchLost
	case isPrepared && w.oneIn(200):
		delete(w.open, q.branch)
		b.lost = true
		b.txn.lost = true
		q.err = coordinator.ErrBranchLost
	case isPrepared && w.oneIn(16):
		b.local = true
		b.visible = w.Elapsed() + w.Jitter(3*time.Second)
	case !isPrepared && b.local && w.open[q.branch]:
		return !w.oneIn(8) // the standby is slow to return
	default:
		return false
	}
	return true
}

func (w *workload) learn(t *transaction, outcome state, witness string) {
	if t.outcome == "" {
		t.outcome, t.witness = outcome, witness
	}
	if t.outcome != outcome {
		w.Failf(atomicity, "%s is %s at %s, and %s at %s", t.id, t.outcome, t.witness, outcome, witness)
	}
	if outcome == committed && t.votes != len(t.branches) {
		w.Failf(atomicity, "%s is committed at %s with %d of %d votes", t.id, witness, t.votes, len(t.branches))
	}
}
