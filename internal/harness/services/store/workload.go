package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/check/digits"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/machine"
)

// busyKeys are all strong keys except for the bulk data.
var busyKeys = kv.Span{Key: "a", End: kv.Prefix("").End}

type query struct {
	Get kv.Op
	Age time.Duration
}

var (
	get = service.NewOp("store.Get", func(ctx context.Context, h *handle, q query) (kv.Answer, error) {
		return h.api.Get(ctx, q.Get, q.Age)
	})
	conditional = service.NewOp("store.Strong.Txn", func(ctx context.Context, h *handle, t kv.Txn) (kv.Answer, error) {
		return h.api.Strong().Txn(ctx, t)
	})
	resize = service.NewOp("store.Resize", func(ctx context.Context, h *handle, l kv.Limits) (service.None, error) {
		return service.None{}, h.shards.Resize(ctx, l)
	})
)

// read returns the pairs of a span.
func read(ctx context.Context, c *service.Client, span kv.Span) ([]kv.Pair, error) {
	a, err := get.Call(ctx, c, query{Get: kv.Get(span)})
	if err != nil {
		return nil, err
	}
	return a.Results[0].Pairs, nil
}

// find returns the pair of a key, which has version 0 if it is missing.
func find(pairs []kv.Pair, key string) kv.Pair {
	if at := slices.IndexFunc(pairs, func(p kv.Pair) bool { return p.Key == key }); at >= 0 {
		return pairs[at]
	}
	return kv.Pair{Key: key}
}

// purge deletes keys that are no longer used, so that long runs stay small.
func purge(r *service.Run, span kv.Span) {
	r.Eventually(func() error {
		return r.At(pick(r, r.Serving()...), func(ctx context.Context, c *service.Client) error {
			_, err := conditional.Call(ctx, c, kv.Txn{Then: []kv.Op{kv.Delete(span)}})
			return err
		})
	})
}

func pick[T any](r *service.Run, from ...T) T { return from[r.Rand().IntN(len(from))] }

// tally counts the transactions of the histories that were checked.
type tally struct{ done, unknown int }

type workload struct {
	*service.Run
	variant
	lists     *lists
	anomalies *anomalies
	scratch   scratch
	registers [2]*register
	weak      []*weakKeys // the causal and the eventual keys, or none
	mirrors   []*mirror
	bulk      bulk
	restores  int
	// rested is the earliest time of the next full operation.
	rested time.Duration
	// stalled is the time until which watchers read no further.
	stalled time.Duration
	// total is the memory limit of a shard.
	total uint64
	// newest is the latest map that a member has had.
	newest client.Layout
	// leaving has the time at which the removal of a node was first requested.
	leaving map[machine.NodeID]time.Duration
	// audit is nil outside the simulator, and where a second cluster may form.
	audit    *audit
	mishaps  mishaps
	ambushes []*ambush
}

func newWorkload(r *service.Run, v variant) *workload {
	w := &workload{Run: r, variant: v, lists: newLists(r), anomalies: &anomalies{Run: r}, total: kv.DefaultLimits.Total, leaving: map[machine.NodeID]time.Duration{}}
	w.mishaps = mishaps{Run: r, rates: map[string]int{}, repeatable: map[int][]shard.Command{}}
	w.lists.expose = w.expose
	if scenario := r.Settings["scenario"]; r.Scheduler != nil && scenario != "scale-up" && scenario != "wrong-disk" {
		w.audit = newAudit(r)
	}
	w.resetRegisters()
	if v.mixed {
		w.weak = []*weakKeys{{Run: r, level: kv.Causal, leaving: w.leaving}, {Run: r, level: kv.Eventual, sloppy: v.sloppy, leaving: w.leaving}}
	}
	return w
}

func (w *workload) hooks() *service.Workload {
	hooks := &service.Workload{
		Operate: w.operate, Attend: w.attend, Observe: w.observe, Check: w.check, Finish: w.finish, Summary: w.summary,
		Probes: w.probes, Lost: w.lose, Leader: leader, Hold: w.hold, Fill: w.fill, Fetch: w.readBulk,
		Administer: w.administer, Change: w.change, Members: w.members,
	}
	if w.mixed {
		hooks.Backup, hooks.Redundant = w.backup, w.ringIsRedundant
		hooks.CanBackUp = w.weak[1].canList
	}
	if w.factor > 0 {
		hooks.Redundant = func(ctx context.Context, c *service.Client) error {
			if err := w.redundant(ctx, c); err != nil || !w.mixed {
				return err
			}
			return w.ringIsRedundant(ctx, c)
		}
		hooks.Shards = func() int { return len(w.layout().Shards) }
		hooks.Copying = w.copying
	}
	return hooks
}

// operate uses the lists, and at the same time another part. It returns the error
// of the lists, which need the most nodes.
//
// That is about five transactions. To keep runs cheap, all clients together begin
// one such operation per pace, which grows with the age of the run, or a burst of
// them after a rest. Their other operations are single reads.
func (w *workload) operate(ctx context.Context, c *service.Client) error {
	const burst = 16
	if w.Long && w.mixed && w.Rand().IntN(2) == 0 {
		return w.weak[0].useSession(ctx, c)
	}
	now := w.Elapsed()
	if now < w.rested {
		return pick(w.Run, w.registers[:]...).getAged(ctx, c, pick(w.Run, 0, w.Jitter(time.Second)))
	}
	pace := w.Duration("pace") * (1 + now/(20*time.Second))
	w.rested = max(w.rested, now-burst*pace) + pace
	return beside(ctx, c, w.lists.operate, w.operateOther)
}

// beside makes two calls concurrently, and returns the error of the first.
func beside(ctx context.Context, c *service.Client, calls ...service.Call) error {
	errs := make([]error, len(calls))
	c.Together(len(calls), func(i int) { errs[i] = calls[i](ctx, c) })
	return errs[0]
}

func (w *workload) operateOther(ctx context.Context, c *service.Client) error {
	switch choice := w.Rand().IntN(32); {
	case choice == 0: // so that snapshots are compacted
		_, err := resize.Call(ctx, c, kv.Limits{Total: w.total, History: 1 << (8 + w.Rand().IntN(12))})
		w.NotApplied("Resize", err)
		return err
	case choice < 3:
		return w.copyAmidCommits(ctx, c)
	case choice < 6:
		return w.tryConditional(ctx, c)
	case choice < 9:
		return pick(w.Run, w.registers[:]...).operate(ctx, c)
	case choice < 22 && w.Bool("anomalies"):
		return w.anomalies.operate(ctx, c)
	case w.mixed:
		return pick(w.Run, w.weak...).operate(ctx, c)
	}
	return nil
}

func (w *workload) attend(c *service.Client) {
	if c.Local != nil { // neither a watch nor a lease can cross the boundary of a process
		c.Go(func() { w.keepLeasing(c) })
		w.keepFollowing(c)
	}
}

func (w *workload) observe(from machine.NodeID, event any) {
	switch e := event.(type) {
	case attempt:
		w.lists.record("a function", e.Call, w.lists.reads(e.Pairs)).end(history.OK)
	case abandoned:
		w.checkAbandoned(e.Node)
		// No operator has given up the data of a named node, and its disk is intact.
		if !w.Named {
			w.lose(e.Node)
		}
	case stepping:
		*e.mishap = w.mishaps.draw(from, e.command)
	default:
		if w.audit != nil {
			w.inspect(event)
		}
	}
}

// inspect passes an event to the audit.
func (w *workload) inspect(event any) {
	switch e := event.(type) {
	case applied:
		if t := w.audit.apply(e); t != nil {
			w.react(t)
		}
	case mapped:
		if err := w.audit.see(e); err != nil {
			w.Failf(handoffRules, "%.1000s", err)
		}
	}
}

// expose passes pairs to the audit, but not after a restore: a client that
// outlives one has the eras of the lost store.
func (w *workload) expose(pairs ...kv.Pair) {
	if w.audit != nil && w.restores == 0 {
		w.audit.expose(pairs)
	}
}

func (w *workload) lose(id machine.NodeID) {
	for _, k := range w.weak {
		k.lost = append(k.lost, id)
	}
}

func (w *workload) check() {
	w.lists.check()
	w.anomalies.check()
	w.Eventually(w.quiescent)
	w.Eventually(func() error { return w.At(pick(w.Run, w.Serving()...), w.readBulk) })
	for _, k := range w.weak {
		k.check()
	}
}

// finish demands that no lock is left, and checks what the nodes say about themselves.
func (w *workload) finish() {
	if w.audit != nil {
		w.Eventually(w.audit.idle)
	}
	w.Eventually(func() error { return w.Everywhere(w.lists.appendToAll) })
	if w.factor > 0 {
		w.Eventually(w.settled)
	}
	if w.mixed && w.Client(w.Serving()[0]).Local != nil {
		w.Eventually(func() error { return w.Everywhere(w.checkStatus) })
		for _, k := range w.weak {
			w.Eventually(func() error { return w.Everywhere(k.rejectOutdated) })
		}
		w.Eventually(func() error { return w.At(pick(w.Run, w.Serving()...), w.lastBackup) })
	}
	w.lists.checkHistory()
}

func (w *workload) summary() (string, map[string]any) {
	lists := w.lists.count()
	done, unknown := lists.done+w.anomalies.done, lists.unknown+w.anomalies.unknown
	kinds := "append"
	if w.Bool("anomalies") {
		kinds = "bank, write skew, long fork, append"
	}
	return fmt.Sprintf("%s transactions (%s) on %d shards of %d nodes are strictly serializable (%d more with unknown outcome); all nodes recovered",
		digits.Grouped(done), kinds, w.Int("shards"), len(w.Members()), unknown), map[string]any{"transactions": done, "unknown": unknown}
}
