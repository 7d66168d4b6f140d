package kv

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/operator"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/kv"
)

type workload struct {
	*service.Run
	// etcd says that the clients in nodes use etcd's API.
	etcd bool

	// log has all steps of the model, and byPlace the commands since the last
	// restore. No read may see a position before lost, which a restore sets.
	log          []*entry
	byPlace      map[place]*entry
	lost         int
	acknowledged []acknowledgment
	// revisions has all that there ever were, and compacted is the highest compaction.
	revisions []*revision
	compacted uint64
	ticks     timing.Ticks

	requests map[string]*request // by encoded command
	// leases has, by lease ID, a function that returns nil while the holder relies on it.
	leases      map[uint64]func() error
	subscribers []*subscriber
	// registrations has the client of each that useRegistration keeps.
	registrations []*service.Client

	serial, operations, unknown, watched int
}

func newWorkload(r *service.Run) *workload {
	first := &revision{number: 1}
	return &workload{
		Run: r, log: []*entry{{model: model{tick: 1, limits: kv.DefaultLimits, history: []*revision{first}}}}, revisions: []*revision{first},
		byPlace: map[place]*entry{}, requests: map[string]*request{}, leases: map[uint64]func() error{},
	}
}

// ThroughEtcd is Description.New for nodes whose Store uses etcd's API. Its
// responses have no tick and no compacted revision, and a refusal is only an error.
func ThroughEtcd(r *service.Run) *service.Workload {
	w := newWorkload(r)
	w.etcd = true
	return w.hooks()
}

func (w *workload) operator() operator.Operator {
	return operator.Operator{Run: w.Run, BeforeBackup: w.beforeBackup}
}

func (w *workload) hooks() *service.Workload {
	return w.operator().Complete(&service.Workload{
		Operate: w.operate, Attend: w.attend, Observe: w.observe, Check: w.check, Finish: w.finish, Summary: w.summary,
		Probes: w.probes, Hold: w.hold, Fill: w.fill, Fetch: w.fetch,
	})
}

// readAge is the staleness that some reads allow.
const readAge = time.Second

func (w *workload) operate(ctx context.Context, c *service.Client) (err error) {
	log, batches := c.Local.(batcher)
	switch choice := w.Rand().IntN(32); {
	case choice < 8:
		_, err = w.at(c).Get(ctx, w.drawGet(), pick(w, 0, 0, readAge, readAge>>w.Rand().IntN(8)))
	case choice < 12:
		_, err = w.asAnyUser(c).Do(ctx, w.drawAction())
	case choice < 16:
		err = w.useMap(ctx, c)
	case choice == 16 && c.ID != 0:
		err = w.compareReplica(ctx, c)
	case choice == 17 && c.Local != nil:
		err = w.useLease(ctx, c)
	case choice == 18 && c.Local != nil:
		err = w.useRegistration(ctx, c)
	case choice >= 30 && batches && !w.etcd:
		txns := []kv.Txn{w.drawTxn(2), w.drawTxn(2), w.drawTxn(2), {Then: []kv.Op{kv.Put(probed, w.unique())}}}
		err = w.at(c).doBatch(ctx, log, slices.DeleteFunc(txns, func(t kv.Txn) bool { return writesTwice(&t) }))
	case choice == 19:
		c.Go(func() { w.watchBriefly(c) })
		fallthrough
	default:
		err = w.transact(ctx, c)
	}
	return unserved(err)
}

// transact executes a random transaction. The invalid ones that it draws first
// must be refused.
func (w *workload) transact(ctx context.Context, c *service.Client) error {
	t := w.drawTxn(2)
	for ; writesTwice(&t); t = w.drawTxn(2) {
		_, err := do.Call(ctx, c, kv.Command{Do: &t})
		if !errors.Is(err, service.ErrNoResponse) && (!errors.Is(err, kv.ErrTwice) || !w.NotApplied("Txn", err)) {
			w.Failf(service.APIContract, "%s writes a key twice, but returns: %v", showAction(&t), err)
		}
	}
	_, err := w.asAnyUser(c).Txn(ctx, t)
	return unserved(err)
}

func (w *workload) write(ctx context.Context, c *service.Client, ops ...kv.Op) error {
	_, err := w.at(c).Txn(ctx, kv.Txn{Then: ops})
	return err
}

func (w *workload) probes() []service.Probe {
	needs := w.operator().Needs
	return []service.Probe{
		{Name: "Txn", Needs: needs, Call: func(ctx context.Context, c *service.Client) error { return w.write(ctx, c, kv.Put(probed, w.unique())) }},
		{Name: "Get", Needs: needs, Call: func(ctx context.Context, c *service.Client) error {
			_, err := w.at(c).Get(ctx, kv.Op{Kind: kv.KindGet, Span: everything, Limit: 3, Without: kv.WithoutValues}, 0)
			return err
		}},
	}
}

func (w *workload) fill(ctx context.Context, c *service.Client, bytes, size int) error {
	for i := range bytes / size {
		key := fmt.Sprint(filled, i)
		if w.now().latest().pair(key).Version != 0 {
			continue // from an earlier attempt
		}
		if err := w.write(ctx, c, kv.Put(key, key+strings.Repeat(".", size))); err != nil {
			return err
		}
	}
	return nil
}

// fetch gets the first value of fill. A read at a node crosses no link, so a node
// gets it as the result of a command. etcd's API cannot: it ends a command after its own
// timeout, which is shorter than the value needs on a slow link.
func (w *workload) fetch(ctx context.Context, c *service.Client) error {
	value := kv.Get(kv.Span{Key: filled + "0"})
	throughEtcd := w.at(c).throughEtcd()
	if !throughEtcd && (c.ID != 0 || w.Rand().IntN(2) == 0) {
		return w.write(ctx, c, value, kv.Put(probed, w.unique()))
	}
	_, err := w.at(c).Get(ctx, value, 0)
	return err
}

func (w *workload) check() {
	w.checkState()
	w.Eventually(w.watchesDeliver)
}

func (w *workload) checkState() {
	w.Eventually(w.leasesHaveEnded)
	w.Eventually(func() error { return w.Everywhere(w.compareReplica) })
	w.Eventually(func() error {
		err := w.subscribersAreCurrent()
		if err != nil && w.Setting("log") == "replay" { // a standby applies commands only for a read
			return errors.Join(err, w.Everywhere(w.compareReplica))
		}
		return err
	})
}

func (w *workload) summary() (string, map[string]any) {
	return fmt.Sprintf("%s operations on %d nodes are linearizable (%d with unknown outcome); %s revisions watched without a gap; all nodes recovered",
			digits.Grouped(w.operations), len(w.Members()), w.unknown, digits.Grouped(w.watched)),
		map[string]any{"operations": w.operations, "unknown": w.unknown}
}
