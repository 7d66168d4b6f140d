package twopcmodel

import (
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// The names of the properties that always hold.
const (
	// Atomicity says that no transaction is committed at one place and aborted
	// at another.
	Atomicity = "atomicity"
	// Unanimity says that a transaction commits only if all of its participants
	// have voted yes or read-only.
	Unanimity = "unanimity"
	// PromiseIsDurable says that a participant that has voted yes can commit
	// after a crash.
	PromiseIsDurable = "promise is durable"
	// DecisionIsKept says that a commit that any client, application or node
	// knows of is durable at every participant that has voted yes, or else at
	// the coordinator, which will tell that participant.
	DecisionIsKept = "decision is kept"
	// CommitIsDurable says that an application is told to commit a branch only
	// when its participant has committed it durably.
	CommitIsDurable = "commit is durable"
	// Locking says that an application holds locks for exactly the branches
	// that have not ended.
	Locking = "locking"
	// WorkIsKept says that applications are given the work that was enlisted.
	WorkIsKept = "work is kept"
	// AnswersFit says that each answer goes to a client that has asked, and is
	// about its own transaction.
	AnswersFit = "answers fit"
	// NamesAreUnique says that no two clients have the same transaction.
	NamesAreUnique = "names are unique"
)

func safety() []explore.Property {
	return []explore.Property{
		props.Always(Atomicity, forEachClient(atomicity)),
		props.Always(Unanimity, forEachClient(unanimity)),
		props.Always(PromiseIsDurable, forEachClient(promiseIsDurable)),
		props.Always(DecisionIsKept, forEachClient(decisionIsKept)),
		props.Always(CommitIsDurable, forEachClient(commitIsDurable)),
		props.Always(Locking, locking),
		props.Always(WorkIsKept, workIsKept),
		props.Always(AnswersFit, answersFit),
		props.Always(NamesAreUnique, namesAreUnique),
	}
}

// forEachClient returns a check that calls holds for each transaction that has
// begun.
func forEachClient(holds func(w *World, k int, c *Client) error) func(w *World) error {
	return func(w *World) error {
		clients := w.ghost().Clients
		for k := range clients {
			if clients[k].Txn.Number == 0 {
				continue
			}
			if err := holds(w, k, &clients[k]); err != nil {
				return err
			}
		}
		return nil
	}
}

func atomicity(w *World, _ int, c *Client) error {
	var committed, aborted holder
	w.evidence(c, func(o twopc.Outcome, who holder) {
		if o == twopc.Committed {
			committed = who
		} else {
			aborted = who
		}
	})
	if committed != nobody && aborted != nobody {
		return fmt.Errorf("transaction %v is committed at %v and aborted at %v", c.Txn, committed, aborted)
	}
	return nil
}

// evidence calls add for each client, node or application that has an outcome
// of the transaction. Such an outcome must not change any more.
func (w *World) evidence(c *Client, add func(o twopc.Outcome, who holder)) {
	both := func(told Telling, who holder) {
		if told&ToldCommit != 0 {
			add(twopc.Committed, who)
		}
		if told&ToldAbort != 0 {
			add(twopc.Aborted, who)
		}
	}
	both(c.Told, holder{role: "its client"})
	if w.decided(c.Txn) {
		add(twopc.Committed, holder{role: "its coordinator"})
	}
	for p, n := range w.participants() {
		both(w.ghost().Application(p).Told(c.Txn), holder{"the application", p})
		both(outcomeOf(w.storage(n).State(c.Txn)), holder{"the storage", p})
		if n.Up() {
			both(outcomeOf(ParticipantOf(n).State(c.Txn)), holder{"the participant", p})
		}
	}
}

// holder is a client, node or application that has an outcome. Its text is made
// only when it is needed, because properties are checked in every world.
type holder struct {
	role string
	at   machine.NodeID // 0 if the role says enough
}

var nobody holder

func (h holder) String() string {
	if h.at == 0 {
		return h.role
	}
	return fmt.Sprintf("%s at %d", h.role, h.at)
}

func outcomeOf(s twopc.BranchState) Telling {
	switch s {
	case twopc.BranchCommitting, twopc.BranchCommitted:
		return ToldCommit
	case twopc.BranchAborted:
		return ToldAbort
	case twopc.BranchAbsent, twopc.BranchEnlisted, twopc.BranchPreparing, twopc.BranchPrepared:
	}
	return 0
}

// committed returns a holder that has committed the transaction, or nobody.
func (w *World) committed(c *Client) holder {
	committed := nobody
	w.evidence(c, func(o twopc.Outcome, who holder) {
		if o == twopc.Committed {
			committed = who
		}
	})
	return committed
}

func unanimity(w *World, k int, c *Client) error {
	missing := w.ghost().Scope(k).Without(c.Promised...).Without(c.Read...)
	if len(missing) == 0 {
		return nil
	}
	if who := w.committed(c); who != nobody {
		return fmt.Errorf("transaction %v is committed at %v without the votes of %v", c.Txn, who, missing)
	}
	return nil
}

func promiseIsDurable(w *World, _ int, c *Client) error {
	for p, n := range w.participants() {
		if c.Promised.Has(p) && w.storage(n).State(c.Txn) == twopc.BranchAbsent && !w.forgotten(p, c.Txn) {
			return fmt.Errorf("participant %d has voted yes on %v, but the vote is not durable", p, c.Txn)
		}
	}
	return nil
}

func decisionIsKept(w *World, _ int, c *Client) error {
	kept, _ := w.coordinatorStorage(c.Txn).Commit(c.Txn)
	for p := range w.participants() {
		if !c.Promised.Has(p) || kept.Yes.Has(p) || w.durablyCommitted(p, c.Txn) {
			continue
		}
		if who := w.committed(c); who != nobody {
			return fmt.Errorf("transaction %v is committed at %v, but the commit is durable neither at participant %d nor at the coordinator", c.Txn, who, p)
		}
	}
	return nil
}

func commitIsDurable(w *World, _ int, c *Client) error {
	for p := range w.participants() {
		if w.ghost().Application(p).Told(c.Txn)&ToldCommit != 0 && !w.durablyCommitted(p, c.Txn) {
			return fmt.Errorf("the application at %d was told to commit %v, but the commit is not durable at its participant", p, c.Txn)
		}
	}
	return nil
}

func locking(w *World) error {
	for p, n := range w.participants() {
		if !n.Up() {
			continue
		}
		var open []twopc.Txn
		for _, branch := range ParticipantOf(n).Branches() {
			if isOpen(branch.State) {
				open = append(open, branch.Txn)
			}
		}
		if locks := w.ghost().Application(p).Locks; !slices.Equal(open, locks) {
			return fmt.Errorf("participant %d has the open branches %v, but its application holds the locks of %v", p, open, locks)
		}
	}
	return nil
}

func isOpen(s twopc.BranchState) bool {
	return s != twopc.BranchAbsent && s != twopc.BranchCommitted && s != twopc.BranchAborted
}

func workIsKept(w *World) error {
	if w.ghost().WrongWork {
		return errors.New("an application received work that was never enlisted")
	}
	return nil
}

func answersFit(w *World) error {
	if w.ghost().WrongAnswer {
		return errors.New("a client received a response without a pending request, or for another transaction")
	}
	return nil
}

func namesAreUnique(w *World) error {
	clients := w.ghost().Clients
	for k := range clients {
		if other := w.ghost().clientOf(clients[k].Txn); clients[k].Txn.Number != 0 && other != k {
			return fmt.Errorf("clients %d and %d both have the transaction %v", other+1, k+1, clients[k].Txn)
		}
	}
	return nil
}
