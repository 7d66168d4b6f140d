package systems

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

// PaxosCommit is package twopc/paxoscommit/group. It checks atomicity, the
// calls of the resource managers, and that each transaction is decided and
// forgotten.
var PaxosCommit = &sim.System{
	Name:     "paxoscommit",
	Settings: []sim.Setting{sim.Choice("max-acceptors", "7 3 3 1"), sim.Choice("wrong-first-start", "off off off on")},
	Faults:   []string{"corruption", "wrong-setting"},
	New: func(w *sim.World) sim.Service {
		r := &commitRun{hosted: newHosted[*group.Node](w), txns: map[twopc.Txn]*txnRecord{}, holders: map[lockAt]twopc.Txn{}, managers: map[*sim.Machine]*manager{}}
		s := r.service(r.start, r.operate, r.check)
		s.Faults["wrong-setting"] = r.alone(r.misconfigure)
		if w.Bool("wrong-first-start") {
			f, m := sim.Fault{Kind: "wrong-setting", For: 3 * time.Second, Seed: w.Rand().Uint64()}, w.Machines[w.Rand().IntN(len(w.Machines))]
			w.Go(func() { s.Faults[f.Kind](f, m) })
		}
		return s
	},
}

type commitRun struct {
	*hosted[*group.Node]
	begun []twopc.Txn
	txns  map[twopc.Txn]*txnRecord
	// managers has the latest of each node.
	managers map[*sim.Machine]*manager
	// holders has the transaction that has taken each lock last, across restarts.
	holders map[lockAt]twopc.Txn
	// The machine wrong starts with wrongList as its acceptors.
	wrong     *sim.Machine
	wrongList []machine.NodeID
}

type lockAt struct {
	node machine.NodeID
	name string
}

type txnRecord struct {
	// participants are set when the client calls Commit.
	participants, committed, forgotten []machine.NodeID
	// outcome is the first that was observed, and witness names the observer.
	outcome, witness string
}

func (r *commitRun) acceptors() []machine.NodeID {
	all := r.someNodes(sim.Fault{}, nil, len(r.w.Machines))
	return all[:min(len(all), r.w.Int("max-acceptors"))]
}

func (r *commitRun) start(p *sim.Process, h *host.Host) (*group.Node, error) {
	election := r.w.Duration("election-timeout")
	r.managers[p.Machine] = &manager{r, p, map[twopc.Txn]string{}}
	c := group.Config{Manager: r.managers[p.Machine], Acceptors: r.acceptors(), TransactionTimeout: 5 * election, TakeoverTimeout: election / 2}
	if p.Machine == r.wrong {
		c.Acceptors = r.wrongList
	}
	return group.Start(h, c)
}

// misconfigure runs a node with other acceptors for a while. It may refuse to
// start, must decide nothing differently, and must work again after a restart.
func (r *commitRun) misconfigure(f sim.Fault, m *sim.Machine) bool {
	if r.wrongList = r.someNodes(f, m, 1); slices.Equal(r.wrongList, r.acceptors()) {
		return false
	}
	r.w.Logf("operator: start node %d with the acceptors %v", m.ID, r.wrongList)
	defer m.Excuse()()
	r.wrong = m
	m.Kill()
	r.w.Sleep(f.For)
	r.wrong = nil
	m.Kill()
	return true
}

// learn records an outcome that a client or a manager has observed.
func (r *commitRun) learn(id twopc.Txn, outcome, witness string) {
	r.w.Logf("%v is %s for %s", id, outcome, witness)
	switch t := r.txns[id]; {
	case outcome == "committed" && t.participants == nil:
		r.w.Failf("atomicity", "%v is committed for %s, but its client has not called Commit", id, witness)
	case t.outcome == "":
		t.outcome, t.witness = outcome, witness
	case t.outcome != outcome:
		r.w.Failf("atomicity", "%v is %s for %s, but %s for %s", id, outcome, witness, t.outcome, t.witness)
	}
}

// told records the response to a call that ends a transaction, and returns err.
func (r *commitRun) told(id twopc.Txn, call string, p *sim.Process, err error) error {
	witness := fmt.Sprintf("%s at %s (%v)", call, p.Name, err)
	if err == nil || errors.Is(err, twopc.ErrCommitted) && !errors.Is(err, twopc.ErrNotApplied) && !errors.Is(err, twopc.ErrUnknown) {
		r.learn(id, "committed", witness)
	} else if r.notApplied(err) {
		r.learn(id, "aborted", witness)
	}
	return err
}

func (r *commitRun) operate(ctx context.Context, p *sim.Process, n *group.Node) error {
	kind := p.Rand().IntN(10)
	if kind < 2 && len(r.begun) > 0 { // one that runs, has just ended, or is forgotten
		id := r.begun[len(r.begun)-1-p.Rand().IntN(min(len(r.begun), 1<<p.Rand().IntN(7)))]
		_ = r.told(id, "Resolve", p, n.Resolve(ctx, id))
	}
	txn, err := n.Begin(ctx)
	if err != nil {
		return r.readOnly(err)
	}
	id := txn.ID()
	if r.txns[id] != nil {
		r.w.Failf("transaction IDs are unique", "%v has begun twice", id)
	}
	r.txns[id], r.begun = new(txnRecord), append(r.begun, id)
	var participants []machine.NodeID
	for _, i := range p.Rand().Perm(len(r.w.Machines))[:1+p.Rand().IntN(min(3, len(r.w.Machines)))] {
		participants = append(participants, r.w.Machines[i].ID)
		if _, err := txn.Enlist(ctx, r.w.Machines[i].ID, strconv.Itoa(p.Rand().IntN(64))); err != nil {
			return r.told(id, "Enlist", p, err)
		}
	}
	switch kind {
	case 2:
		txn.Abort()
		r.learn(id, "aborted", "Abort at "+p.Name)
	case 3:
		return errors.New("the client abandons its transaction")
	case 4:
		p.Sleep(p.Jitter(r.w.Duration("election-timeout")))
	}
	r.txns[id].participants = participants
	return r.told(id, "Commit", p, txn.Commit(ctx))
}

// check waits until no node keeps a transaction or a lock. Then each
// participant of a committed transaction must have committed it.
func (r *commitRun) check() {
	r.w.Eventually(func() error {
		return r.everywhere(func(ctx context.Context, n *group.Node) error {
			kept, err := n.Kept(ctx)
			if kept > 0 {
				return fmt.Errorf("%d transactions, branches, ballots or sets of votes are kept", kept)
			}
			return err
		})
	})
	for _, id := range r.begun {
		if t := r.txns[id]; t.outcome == "committed" && len(t.committed) != len(t.participants) {
			r.w.Failf("atomicity", "%v has the participants %v, but only %v have committed it", id, t.participants, t.committed)
		}
	}
	for _, m := range r.w.Machines {
		if locks := r.managers[m].locks; len(locks) > 0 {
			r.w.Failf("each transaction is decided", "node %d keeps no transaction, but its manager has the locks %v", m.ID, locks)
		}
	}
}

// manager is the resource manager of one process. Work is the name of a lock.
type manager struct {
	r     *commitRun
	p     *sim.Process
	locks map[twopc.Txn]string
}

func (m *manager) Enlist(id twopc.Txn, work string) (string, error) {
	lock := lockAt{m.p.Machine.ID, work}
	if holder := m.r.holders[lock]; m.locks[holder] == work {
		return "", fmt.Errorf("%v has the lock", holder)
	}
	m.locks[id], m.r.holders[lock] = work, id
	return "", nil
}

func (m *manager) Restore(id twopc.Txn, work string) error {
	m.locks[id] = work
	return nil
}

func (m *manager) Commit(id twopc.Txn, work string) error {
	t, node := m.end(id, "committed"), m.p.Machine.ID
	if slices.Contains(t.committed, node) {
		return nil
	}
	if holder := m.r.holders[lockAt{node, work}]; holder != id || !slices.Contains(t.participants, node) {
		m.r.w.Failf("a branch keeps its locks", "%s commits %v of the nodes %v, but %v has taken its lock last", m.p.Name, id, t.participants, holder)
	}
	t.committed = append(t.committed, node)
	return nil
}

func (m *manager) Abort(id twopc.Txn) error {
	m.end(id, "aborted")
	return nil
}

func (m *manager) end(id twopc.Txn, outcome string) *txnRecord {
	t := m.r.txns[id]
	if slices.Contains(t.forgotten, m.p.Machine.ID) {
		m.r.w.Failf("Forget is the last call", "%v is %s at %s after Forget", id, outcome, m.p.Name)
	}
	m.r.learn(id, outcome, "the manager of "+m.p.Name)
	m.p.Sleep(m.p.Jitter(m.r.w.Duration("sync")))
	delete(m.locks, id)
	return t
}

func (m *manager) Forget(id twopc.Txn) {
	m.r.txns[id].forgotten = append(m.r.txns[id].forgotten, m.p.Machine.ID)
}
