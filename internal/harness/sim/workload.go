package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"
)

// worker is the clients of one call of Work.
type worker struct {
	p  *Process
	op func(context.Context) error
	// busy counts the operations in progress. served is when the last one began
	// that has succeeded, and err is the last error.
	busy   int
	served time.Duration
	err    error
}

// Work starts the clients of a process. Each calls op again and again, with a
// context that has a deadline, until the process stops. op must be safe for
// concurrent calls, and need not lock: it is interrupted only where it waits. Once
// the faults are over, a call must return nil within RecoveryBound. Each node
// calls Work at least once, when it has started.
func (p *Process) Work(op func(context.Context) error) {
	w := p.world
	k := &worker{p: p, op: op, err: errors.New("none")}
	w.workers = append(slices.DeleteFunc(w.workers, (*worker).gone), k)
	// The load of a cluster does not grow with its size.
	think, election := w.Duration("think")*time.Duration(max(w.Int("nodes"), 3))/3, w.Duration("election-timeout")
	for range w.Int("clients") {
		p.Go(func() {
			for p.Sleep(p.Jitter(think)); !w.idle && !k.gone(); p.Sleep(p.Jitter(think)) {
				timeout := 10 * election
				if !w.Healed() {
					timeout = between(p.Rand(), election/100, 20*election)
				}
				k.call(timeout)
			}
		})
	}
}

func (k *worker) gone() bool { return k.p.Stopping.Err() != nil }

func (k *worker) call(timeout time.Duration) {
	w := k.p.world
	ctx, cancel := k.p.WithTimeout(context.Background(), timeout)
	defer cancel()
	begun := w.Elapsed()
	w.result.Operations++
	k.busy++
	number := w.result.Operations
	k.p.drawCall("Call", number, nil)
	err := k.op(ctx)
	k.p.drawCall("Return", number, err)
	k.busy--
	if err != nil {
		k.err = err
		return
	}
	w.result.Succeeded++
	if !w.healing {
		w.result.AmidFaults++
	}
	k.served = max(k.served, begun)
}

// accompany may start a call at the moment of a fault. The faults of a dense plan
// come far more often than the calls of clients, and would meet only heartbeats.
func (w *World) accompany() {
	const mostBusy = 4 // more concurrent calls make histories costly to check
	if w.Setting("density") != "dense" || len(w.workers) == 0 || w.Rand().IntN(4) > 0 {
		return
	}
	k := pick(w.Rand(), w.workers)
	k.p.Go(func() {
		if !w.idle && !k.gone() && k.busy < mostBusy {
			k.call(between(w.Rand(), beat(w.Settings), 4*w.Duration("election-timeout")))
		}
	})
}

// overload adds a burst of calls to the clients of one process.
func (w *World) overload(f Fault, m *Machine) func() {
	w.workers = slices.DeleteFunc(w.workers, (*worker).gone)
	if len(w.workers) == 0 {
		return nil
	}
	r := f.Rand()
	k := w.workers[r.IntN(len(w.workers))]
	if i := slices.IndexFunc(w.workers, func(k *worker) bool { return k.p == m.Process }); i >= 0 && (f.On != "" || r.IntN(2) == 0) {
		k = w.workers[i]
	}
	spread, timeout := between(r, time.Microsecond, time.Second), between(r, 10*time.Millisecond, 10*time.Second)
	for range 8 << r.IntN(5) {
		k.p.AfterFunc(k.p.Jitter(spread), func() {
			if !w.idle && !k.gone() {
				k.call(timeout)
			}
		})
	}
	return func() {}
}

// awaitService waits until all nodes run and all clients are served, and then
// stops the clients. If they have stopped before, it makes their calls for them.
func (w *World) awaitService() {
	healed := w.Elapsed()
	w.Eventually(func() error {
		for _, m := range w.InUse() {
			if p := m.Process; p == nil || !slices.ContainsFunc(w.workers, func(k *worker) bool { return k.p == p }) {
				return fmt.Errorf("%s has not started", m.name)
			}
		}
		var err error
		for _, k := range w.workers {
			retired := k.p.Machine != nil && k.p.Machine.retired
			if k.gone() || retired || k.served > healed {
				continue
			}
			if w.idle && k.busy == 0 {
				k.p.Go(func() { k.call(10 * w.Duration("election-timeout")) })
			}
			if err == nil {
				err = fmt.Errorf("no operation succeeds at %s; the last error is: %w", k.p.Name, k.err)
			}
		}
		return err
	})
	w.idle = true
	w.Await("operations return after their deadlines", func() bool {
		return !slices.ContainsFunc(w.workers, func(k *worker) bool { return k.busy > 0 && !k.p.Killed() })
	})
}
