package paxoscommit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

type workload struct {
	*service.Run
	txns      map[twopc.Txn]*transaction
	begun     []*transaction
	branches  []*branch
	databases map[machine.NodeID]*database
	// confirmed has the nodes at which Begin has succeeded.
	confirmed map[machine.NodeID]bool
}

func newWorkload(r *service.Run) *service.Workload {
	w := &workload{Run: r, txns: map[twopc.Txn]*transaction{}, databases: map[machine.NodeID]*database{}, confirmed: map[machine.NodeID]bool{}}
	return &service.Workload{
		Operate: w.operate, Observe: w.observe, Check: w.check, Finish: w.finish, Summary: w.summary, Probes: w.probes, Fill: w.fill,
	}
}

// operate runs a transaction with up to three branches.
func (w *workload) operate(ctx context.Context, c *service.Client) error {
	if c.Rand().IntN(5) == 0 && len(w.begun) > 0 { // one that runs, has just ended, or is forgotten
		age := c.Rand().IntN(min(len(w.begun), 1<<c.Rand().IntN(7)))
		_ = w.resolve(ctx, c, w.begun[len(w.begun)-1-age])
	}
	t, err := w.begin(ctx, c)
	if err != nil {
		return err
	}
	nodes := w.Members()
	c.Rand().Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	count := 1 + c.Rand().IntN(min(3, len(nodes)))
	if err := w.enlistAll(ctx, c, t, nodes[:count]); err != nil && (lost(err) || c.Rand().IntN(2) == 0) {
		return err
	}
	switch c.Rand().IntN(16) {
	case 0:
		return errors.New("the client abandons its transaction")
	case 1:
		_ = w.abort(ctx, c, t)
	case 2:
		c.Linger(ctx, 2*w.timeout()>>c.Rand().IntN(5))
	case 3:
		w.misuse(ctx, c, t, nodes[0])
	case 4, 5, 6, 7:
		return w.race(ctx, c, t, nodes[count:])
	}
	return w.commit(ctx, c, t)
}

// timeout returns the TransactionTimeout that is in effect.
func (w *workload) timeout() time.Duration {
	return cmp.Or(5*w.Duration("election-timeout"), 10*time.Second)
}

// work returns the work of a random branch.
func (w *workload) work() string {
	lock := strconv.Itoa(w.Rand().IntN(64))
	switch w.Rand().IntN(100) {
	case 0:
		return refusedWork
	case 1:
		return verboseWork
	case 2, 3, 4:
		return ""
	case 5, 6:
		return lock + oversized()[:w.Rand().IntN(128<<w.Rand().IntN(11))]
	}
	return lock
}

// enlistAll enlists branches, in turn or in parallel.
func (w *workload) enlistAll(ctx context.Context, c *service.Client, t *transaction, nodes []machine.NodeID) error {
	errs := make([]error, len(nodes))
	one := func(i int) { errs[i] = w.enlist(ctx, c, t, nodes[i], w.work()) }
	if c.Rand().IntN(2) == 0 {
		c.Together(len(nodes), one)
	} else {
		for i := range nodes {
			one(i)
		}
	}
	return errors.Join(errs...)
}

// misuse makes an Enlist that must fail: a second one at a participant, one at no
// node, or one with too much work.
func (w *workload) misuse(ctx context.Context, c *service.Client, t *transaction, participant machine.NodeID) {
	wrong := []step{{t.id, participant, ""}, {t.id, 99, ""}, {t.id, c.ID, oversized()}}
	if c.Local == nil { // a real process takes no request of that size
		wrong = wrong[:2]
	}
	s := wrong[c.Rand().IntN(len(wrong))]
	_, err := enlist.Call(ctx, c, s)
	if !lost(err) && !errors.Is(err, twopc.ErrAborted) {
		w.Failf(service.APIContract, "an invalid Enlist of %d bytes at node %d returns %v, expected ErrAborted", len(s.Work), s.At, err)
	}
	_ = w.record(c, t, "Enlist", err)
}

// race makes another call at about the time of Commit, and then repeats Commit.
func (w *workload) race(ctx context.Context, c *service.Client, t *transaction, others []machine.NodeID) error {
	rivals := []func(context.Context, *service.Client, *transaction) error{w.commit, w.abort, w.resolve, w.resolveElsewhere}
	if len(others) > 0 {
		rivals = append(rivals, func(ctx context.Context, c *service.Client, t *transaction) error {
			return w.enlistAll(ctx, c, t, others[:1])
		})
	}
	calls := []int{0, c.Rand().IntN(len(rivals))}
	c.Together(len(calls), func(i int) {
		c.Linger(ctx, 2*(w.Duration("latency")+w.Duration("sync")))
		_ = rivals[calls[i]](ctx, c, t)
	})
	return w.commit(ctx, c, t)
}

// resolveElsewhere starts competing ballots at other nodes, in the background.
func (w *workload) resolveElsewhere(_ context.Context, c *service.Client, t *transaction) error {
	for _, id := range w.Members() {
		if other := w.Client(id); other != nil && other != c && w.Rand().IntN(2) == 0 {
			other.Go(func() {
				ctx, cancel := other.WithTimeout(other.Stopping, time.Second)
				defer cancel()
				other.Linger(ctx, 4*(w.Duration("latency")+w.Duration("sync")))
				_ = w.resolve(ctx, other, t) // which checks the result
			})
		}
	}
	return nil
}

func (w *workload) probes() []service.Probe {
	local := w.probe("a local transaction", func(c *service.Client) []machine.NodeID { return []machine.NodeID{c.ID} })
	local.Leaderless = true
	return []service.Probe{w.probe("a transaction", w.pair), local}
}

func (w *workload) probe(name string, participants func(*service.Client) []machine.NodeID) service.Probe {
	return service.Probe{
		Name: name, Weight: 2,
		Call:  func(ctx context.Context, c *service.Client) error { return w.store(ctx, c, participants(c), "") },
		Needs: func(c *service.Client) []service.Quorum { return w.needs(c, participants(c)) },
	}
}

// pair returns the client's node, and another serving acceptor if there is one.
func (w *workload) pair(c *service.Client) []machine.NodeID {
	for _, id := range acceptors(w.Settings) {
		if id != c.ID && slices.Contains(w.Serving(), id) {
			return []machine.NodeID{c.ID, id}
		}
	}
	return []machine.NodeID{c.ID}
}

func (w *workload) needs(c *service.Client, participants []machine.NodeID) []service.Quorum {
	needs := []service.Quorum{{Nodes: participants, Count: len(participants)}, service.Majority(acceptors(w.Settings))}
	if !w.confirmed[c.ID] { // see Config.Acceptors
		needs = append(needs, service.Majority(w.Members()))
	}
	return needs
}

// stage begins a transaction with the same work at some nodes.
func (w *workload) stage(ctx context.Context, c *service.Client, nodes []machine.NodeID, work string) (*transaction, error) {
	t, err := w.begin(ctx, c)
	for i := 0; i < len(nodes) && err == nil; i++ {
		err = w.enlist(ctx, c, t, nodes[i], work)
	}
	return t, err
}

func (w *workload) store(ctx context.Context, c *service.Client, nodes []machine.NodeID, work string) error {
	t, err := w.stage(ctx, c, nodes, work)
	if err != nil {
		return err
	}
	return w.commit(ctx, c, t)
}

// fill commits at the client's own node: over a slow link, large work rightly takes
// longer than TransactionTimeout.
func (w *workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	for work := oversized()[:min(size, group.MaxWork)]; bytes > 0; bytes -= len(work) {
		if err := w.store(ctx, c, []machine.NodeID{c.ID}, work); err != nil {
			return err
		}
	}
	return nil
}

func (w *workload) summary() (string, map[string]any) {
	count := map[outcome]int{}
	for _, t := range w.begun {
		if t.reported {
			count[t.outcome]++
		}
	}
	unknown := len(w.begun) - count[committed] - count[aborted]
	return fmt.Sprintf("%s transactions committed on %d nodes, %s not applied, %d with unknown outcome: all are atomic, and no state is left",
			digits.Grouped(count[committed]), len(w.Members()), digits.Grouped(count[aborted]), unknown),
		map[string]any{"committed": count[committed], "aborted": count[aborted], "unknown": unknown}
}
