package paxoscommit

import (
	"fmt"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// The properties of the managers' calls.
const (
	managerContract = "the contract of Manager"
	branchesEnd     = "each branch ends"
)

// database is the part of a resource manager that outlives the node's process.
type database struct {
	// incarnation counts the starts of the node, and graceful has those that have
	// ended with a successful Shutdown.
	incarnation int
	graceful    map[int]bool
	// holders has the branch that has taken each lock last.
	holders map[string]*branch
}

type branchState string

const (
	requested branchState = "requested"
	open      branchState = "open"
	ended     branchState = "ended"
	forgotten branchState = "forgotten"
)

// branch is the part of a transaction at one node.
type branch struct {
	txn      *transaction
	at       machine.NodeID
	lock     string
	checksum uint32
	// acknowledged and failed say what the client's Enlist has returned.
	acknowledged, failed bool

	state branchState
	// incarnation is that of the last call of the manager.
	incarnation int
}

func (b *branch) String() string { return fmt.Sprintf("the branch of %v at node %d", b.txn.id, b.at) }

func (w *workload) observe(from machine.NodeID, event any) {
	db := w.databases[from]
	if db == nil {
		db = &database{graceful: map[int]bool{}, holders: map[string]*branch{}}
		w.databases[from] = db
	}
	switch e := event.(type) {
	case nodeStarted:
		db.incarnation++
	case nodeShutDown:
		db.graceful[db.incarnation] = true
	case violation:
		w.Failf(service.APIContract, "node %d: %s", from, e)
	case branchQuery:
		for _, b := range w.branches {
			if b.at == from && b.state == open {
				*e.Open = append(*e.Open, b.txn.id)
			}
		}
	case managerCall:
		if t := w.txns[e.Txn]; t != nil && t.branchAt(from) != nil {
			w.execute(db, t.branchAt(from), e)
		} else {
			w.Failf(managerContract, "node %d gets %s for %v, which no client has enlisted there", from, e.Method, e.Txn)
		}
	}
}

// allows reports whether a manager may get a call for the branch.
func (b *branch) allows(call managerCall) bool {
	known := b.state == open || b.state == ended
	switch call.Method {
	case "Enlist", "failed Enlist":
		return b.state == requested && call.Checksum == b.checksum
	case "Restore", "Commit":
		return known && call.Checksum == b.checksum
	case "Abort":
		return known
	}
	return b.state == ended
}

// execute checks a call of a manager, and applies it.
func (w *workload) execute(db *database, b *branch, call managerCall) {
	if !b.allows(call) {
		w.Failf(managerContract, "%v is %s, with the checksum %d, and gets %+v", b, b.state, b.checksum, call)
	}
	b.incarnation = db.incarnation
	switch call.Method {
	case "Enlist":
		b.state, db.holders[b.lock] = open, b
	case "Restore", "failed Enlist":
		b.state = open
	case "Commit":
		if holder := db.holders[b.lock]; b.state == open && b.lock != "" && holder != b {
			w.Failf("a branch keeps its locks", "%v commits, but %v has taken its lock last", b, holder)
		}
		b.state = ended
		w.learn(b.txn, committed, fmt.Sprint("the manager of node ", b.at))
	case "Abort":
		b.state = ended
		w.learn(b.txn, aborted, fmt.Sprint("the manager of node ", b.at))
	case "Forget":
		b.state = forgotten
	}
}

// unfinished returns an error if a running node owes a branch a call.
func (w *workload) unfinished(b *branch) error {
	if (b.state == open || b.state == ended) && b.incarnation == w.databases[b.at].incarnation {
		return fmt.Errorf("%v is %s, and not forgotten", b, b.state)
	}
	return nil
}

// checkOrphans fails if a database has a branch that its node no longer knows. The
// nodes are idle. A Shutdown is reported in preference to a crash.
func (w *workload) checkOrphans() {
	var orphan *branch
	for _, b := range w.branches {
		if b.state != open {
			continue
		}
		if w.databases[b.at].graceful[b.incarnation] {
			w.Fail(service.Graceful, branchesEnd, fmt.Sprintf("%v gets neither Commit nor Abort after a Shutdown of that node", b))
			return
		}
		orphan = b
	}
	if orphan != nil {
		w.Fail(service.OnTime, branchesEnd, fmt.Sprintf("%v gets neither Commit nor Abort after a crash of that node", orphan))
	}
}
