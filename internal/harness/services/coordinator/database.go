package coordinator

import (
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/machine"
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
}

type branch struct {
	txn      *transaction
	database string
	// visible is when its prepare request takes effect.
	visible time.Duration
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
			w.branches[id] = &branch{txn: w.txns[e.id], database: e.Databases[i]}
		}
	case *request:
		if e.to == "" {
			w.list(e)
		} else {
			w.execute(e)
		}
	}
}

func (w *workload) isPrepared(id string) bool {
	return w.open[id] && w.branches[id].visible <= w.Elapsed()
}

func (w *workload) list(q *request) {
	q.prepared, q.err = []string{foreignBranch}, nil
	for _, id := range slices.Sorted(maps.Keys(w.open)) {
		if w.branches[id].database == q.database && w.isPrepared(id) {
			q.prepared, q.delay = append(q.prepared, id), w.Jitter(100*time.Millisecond)
		}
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
	if b.txn.Faulty && q.to != prepared && q.branch != b.txn.branches[0] && w.Elapsed() < w.outage {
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
	case w.isPrepared(q.branch):
		delete(w.open, q.branch)
		w.learn(b.txn, q.to, "database "+q.database)
	}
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
