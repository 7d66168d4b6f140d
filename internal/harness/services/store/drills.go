package store

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
)

// A drill brings about a situation that planned faults seldom reach. It runs in
// the driver's thread, when they are over.

// appendAcross appends to the first list and the last.
func (w *workload) appendAcross(ctx context.Context, c *service.Client) error {
	return w.lists.appendTo(ctx, c, slices.Compact([]string{w.lists.keys[0], w.lists.keys[len(w.lists.keys)-1]})...)
}

// straggle starts a write whose Commit has a mishap, and returns a function that waits for it.
func (w *workload) straggle(m mishap, write service.Call) (wait func()) {
	done := make(chan struct{})
	w.Go(func() {
		defer close(done)
		w.Logf("a straggler ends: %v", w.In(w.Client(pick(w.Run, w.Serving()...)), time.Minute, func(ctx context.Context, c *service.Client) error {
			return write(context.WithValue(ctx, commitMishap{}, &m), c)
		}))
	})
	return func() { w.Await(done, nil) }
}

func (w *workload) drillTransactions() {
	w.lockLeased()
	w.squeeze()
	if w.Duration("txn-timeout") < time.Second {
		w.outlast()
	}
}

// squeeze leaves the shards no room between the steps of a transaction.
func (w *workload) squeeze() {
	limit := func(total uint64) {
		w.Eventually(func() error {
			return w.At(pick(w.Run, w.Serving()...), func(ctx context.Context, c *service.Client) error {
				_, err := resize.Call(ctx, c, kv.Limits{Total: total, History: kv.DefaultLimits.History})
				return err
			})
		})
	}
	pause := 40 * (w.Duration("latency") + w.Duration("sync"))
	wait := w.straggle(mishap{response: pause}, w.appendAcross)
	w.Sleep(w.Jitter(pause / 2))
	limit(1)
	wait()
	limit(w.total)
}

// lockLeased keeps a key locked while its lease, which is abandoned, runs out.
func (w *workload) lockLeased() {
	put := kv.Put(w.lists.keys[len(w.lists.keys)-1]+leasedMark, "")
	w.Logf("a lease is abandoned: %v", w.At(pick(w.Run, w.Serving()...), func(ctx context.Context, c *service.Client) (err error) {
		var lease *kvclient.Lease
		if c.Block(func() { lease, err = handleOf(c).api.Lease(ctx, 500*time.Millisecond) }); err != nil {
			return err
		}
		put.Lease = lease.ID()
		_, err = conditional.Call(ctx, c, kv.Txn{Then: []kv.Op{put}})
		return err
	}))
	w.Sleep(w.Jitter(700 * time.Millisecond))
	w.straggle(mishap{request: time.Second}, func(ctx context.Context, c *service.Client) error {
		return w.lists.run(ctx, c, function{Steps: []step{{Key: w.lists.keys[0], Span: busyKeys, Element: w.lists.event()}}})
	})()
}

// outlast demands that a function commits although it is slower than TxnTimeout,
// and younger transactions keep writing its key.
func (w *workload) outlast() {
	key, timeout := pick(w.Run, w.lists.keys...), w.Duration("txn-timeout")
	w.Eventually(func() error {
		return w.In(w.Client(pick(w.Run, w.Serving()...)), 30*timeout, func(ctx context.Context, c *service.Client) error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			c.Go(func() {
				for c.Linger(ctx, timeout/2); ctx.Err() == nil; c.Linger(ctx, timeout/2) {
					_ = w.lists.appendTo(ctx, c, key) // the history has its outcome
				}
			})
			slow := step{Key: key, Span: kv.Span{Key: key}, Element: w.lists.event(), Pause: 3 * timeout}
			if err := w.lists.run(ctx, c, function{Steps: []step{slow}}); err != nil {
				return fmt.Errorf("the oldest transaction does not commit: %w", err)
			}
			return nil
		})
	})
}

// outage takes a node down for a while.
func (w *workload) outage(m *sim.Machine, during func(others []machine.NodeID)) {
	w.Logf("outage of node %d", m.ID)
	release := m.Hold()
	m.Kill()
	during(w.running())
	release()
	w.Eventually(func() error { return w.At(m.ID, w.lists.readAll) })
}

// backUpWithout takes a backup while a node is down. It must be complete, or fail.
func (w *workload) backUpWithout(m *sim.Machine) {
	w.outage(m, func(others []machine.NodeID) {
		w.Sleep(w.Jitter(2 * time.Second))
		w.Logf("a backup ends: %v", w.At(pick(w.Run, others...), w.lastBackup))
	})
}

// rebootPlacer demands that the leader of the map keeps its replicas while it is
// down for less than ReplaceDead, although the next leader has no report from it.
func (w *workload) rebootPlacer(m *sim.Machine) {
	holds := func(sh client.Shard) bool { return slices.Contains(sh.Nodes, m.ID) }
	w.outage(m, func(others []machine.NodeID) {
		w.Eventually(func() error { // by then, what the old leader has begun is in the map
			return w.At(others[0], func(ctx context.Context, c *service.Client) error {
				_, err := w.members(ctx, c)
				return err
			})
		})
		if len(w.audit.current.Handoffs) > 0 {
			return
		}
		before := w.audit.current.Serving
		w.Sleep(6 * w.Election())
		for _, old := range before {
			if slices.Contains(old.Nodes, m.ID) && !slices.ContainsFunc(shardsOver(w.layout(), old.Span), holds) {
				w.Fail(service.OnTime, "a replica is replaced only after ReplaceDead", fmt.Sprintf("node %d has just gone down, and has lost shard %d", m.ID, old.Number))
			}
		}
	})
}

// readSlowly keeps a snapshot open for longer than other nodes keep an unused part
// of it, and than a connection to a shard may be idle.
func (w *workload) readSlowly() error {
	const pause = 65 * time.Second
	return w.In(w.Client(pick(w.Run, w.Serving()...)), 2*pause, func(ctx context.Context, c *service.Client) error {
		return w.snapshot(ctx, c, pause)
	})
}
