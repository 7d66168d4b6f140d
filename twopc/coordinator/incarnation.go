package coordinator

import (
	"slices"
	"sync"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// coreID is the core's node. The participants are the indexes of the resources.
const coreID = maxResources

// incarnation hosts one twopc.Coordinator, from its open record until it is fenced.
// That core numbers the transactions, and remembers how they have ended. It is told
// what each decision.Owner has decided.
type incarnation struct {
	id  string
	log *writer
	// listener is nil outside of a simulation.
	listener tap.Listener

	mu      sync.Mutex
	core    *twopc.Coordinator
	out     machine.Output
	durable machine.Seq
}

func newIncarnation(id string, log *writer) *incarnation {
	p, err := twopc.New(twopc.Config{Coordinators: []machine.NodeID{coreID}, Participants: []machine.NodeID{0}, AnyParticipant: true})
	if err != nil {
		panic(err) // the configuration is constant
	}
	in := &incarnation{id: id, log: log}
	in.core = p.Recover(coreID, p.Empty(coreID), &in.out).(*twopc.Coordinator)
	in.persisted(in.out.Seq) // the open record stands for the epoch record
	return in
}

func (in *incarnation) step(input machine.Input) {
	in.out.Reset()
	if in.listener != nil {
		in.listener.Note(tap.Stepping{Machine: in.core, Input: input, Output: &in.out})
	}
	in.core.Step(input, &in.out)
	if in.listener != nil {
		in.listener.Note(tap.Stepped{Machine: in.core, Input: input, Output: &in.out})
	}
}

func (in *incarnation) begin() twopc.Txn {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.step(machine.Request{ID: 1, Op: twopc.Begin{}})
	return in.out.Replies[0].Result.(twopc.Began).Txn
}

// abandon notes an abort. The core refuses it after commit, and then knows no outcome.
func (in *incarnation) abandon(t twopc.Txn) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.step(machine.Request{ID: 1, Op: twopc.Abort{Txn: t}})
}

// commit queues the commit record of a transaction whose branches are all prepared.
// It also returns the number that the core has given to that record.
func (in *incarnation) commit(tx *Tx) (*pending, machine.Seq) {
	var participants twopc.NodeSet
	for _, b := range tx.branches {
		participants = participants.With(b.node())
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.step(machine.Request{ID: 1, Op: twopc.Commit{Txn: tx.txn, Participants: participants}})
	for _, b := range tx.branches {
		in.step(machine.Receive{From: b.node(), Message: twopc.Vote{Txn: tx.txn, Choice: twopc.Yes}})
	}
	return in.log.add(tx.record(kindCommit)), in.out.Seq
}

// persisted reports that a record was accepted. So were all earlier ones, because
// the writer keeps their order and a fence is final.
func (in *incarnation) persisted(seq machine.Seq) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for in.durable < seq {
		in.durable++
		in.step(machine.Persisted{Seq: in.durable})
	}
}

// end queues the end record of a transaction whose branches have all committed.
func (in *incarnation) end(tx *Tx) {
	in.mu.Lock()
	defer in.mu.Unlock()
	for _, b := range tx.branches {
		in.step(machine.Receive{From: b.node(), Message: twopc.Ack{Txn: tx.txn}})
	}
	if slices.ContainsFunc(tx.branches, func(b *branch) bool { return b.isDoubted }) {
		return // recovery decides how long the commit record stays
	}
	in.log.add(record{kind: kindEnd, id: tx.id})
	if tx.hasReceipts {
		in.log.add(record{kind: kindExpire, id: noteReceipts.id(tx.id)})
	}
	if tx.noted {
		in.log.add(record{kind: kindExpire, id: noteDeputy.id(tx.id)})
	}
}

// snapshot returns a copy of the core.
func (in *incarnation) snapshot() *twopc.Coordinator {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.core.Clone().(*twopc.Coordinator)
}
