package ledger

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

const degrades = "overload degrades gently"

// load ends a run with the load of the setting "load", and reports whether there was
// one. It comes after all faults, since the promises about load hold only then.
func (r *planned) load() bool {
	w, kind, ids := r.w, r.w.Setting("load"), r.cluster.Replicas()
	if !w.Consensus() || kind == "none" {
		return false
	}
	w.Rand().Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
	caller, election := r.cluster.Node(ids[0]), w.Duration("election-timeout")
	w.Eventually(func() error { return r.command(caller, 0, time.Second) })
	_, term := caller.Groups[0].Leader()
	switch {
	case kind == "overload":
		r.overload(caller)
	case kind == "slow-follower" && len(ids) > 1:
		r.slowFollower(caller, r.cluster.Node(ids[1]))
	case kind == "slow-link" && w.Int("limits-divisor") == 1 && (w.Int("segment-bytes") > 4096 || r.oneIn(4)): // thousands of segments are costly
		// At 10 Mbit/s for an election timeout of 1 s, a command takes up to 2.5 of these.
		rate := int(1_250_000 * time.Second / election)
		w.LimitBandwidth(rate)
		if size := 3<<20 - w.Rand().IntN(3<<20>>w.Rand().IntN(3)); r.command(caller, size, 30*election) != nil {
			w.Failf(degrades, "a command of %d bytes does not cross links of %d bytes a second in %v", size, rate, 30*election)
		}
		w.LimitBandwidth(0)
	}
	w.Sleep(2 * time.Second)
	if err := r.command(caller, 0, 2*time.Second); err != nil {
		w.Failf(degrades, "2 s after the load %s, a command fails at %s: %v", kind, caller.Name, err)
	}
	// A slow Apply may make the leader transfer leadership.
	if _, now := caller.Groups[0].Leader(); now != term && kind == "slow-link" {
		w.Failf(degrades, "a large command has caused an election: the term was %d, and is %d", term, now)
	}
	r.setCost(0)
	return true
}

// overload makes Apply the bottleneck, and offers its capacity and ten times that.
// The first seconds do not count: the initial window may exceed the deadline.
func (r *planned) overload(caller *cluster.Node) {
	cost := 20*time.Millisecond + r.w.Jitter(30*time.Millisecond)
	r.setCost(cost)
	peak, goodput := r.offer(caller, cost, 3*time.Second), r.offer(caller, cost/10, 5*time.Second)
	if peak == 0 || 10*goodput < 8*peak {
		r.w.Failf(degrades, "%d commands succeed at the capacity of Apply, but only %d at ten times that load", peak, goodput)
	}
}

// slowFollower lets one replica fall behind, and then tries to make it the leader.
func (r *planned) slowFollower(caller, slow *cluster.Node) {
	w, id, election := r.w, slow.Machine.ID, r.w.Duration("election-timeout")
	r.healthOf(id).cost = 100*time.Millisecond + w.Jitter(200*time.Millisecond)
	r.offer(caller, 20*time.Millisecond, 3*time.Second)
	w.Sleep(5 * election)
	_ = r.cluster.At(id, func(ctx context.Context, n *cluster.Node) error {
		entries, next := r.ledgers[0].entries, int(replicaAt(n).Position)+1
		// With scaled limits it refuses entries, so those that it has may be new to it.
		late := next < len(entries)-1 && w.Elapsed()-entries[next].at > 5*election && w.Int("limits-divisor") == 1
		if s, _ := n.Groups[0].Status(); late && !s.Slow {
			w.Failf(degrades, "%s is %v behind, and does not report it", n.Name, w.Elapsed()-entries[next].at)
		}
		return n.Groups[0].Transfer(ctx, id) // which may be refused
	})
	w.Sleep(8 * election)
}

// command sends one command, from the main process.
func (r *planned) command(n *cluster.Node, padding int, timeout time.Duration) error {
	return r.w.Call(n.Process, timeout, func(ctx context.Context) error { return r.sendAt(ctx, n, padding) })
}

func (r *planned) sendAt(ctx context.Context, n *cluster.Node, padding int) error {
	return r.send(ctx, n.Client(n.Local), r.newCommand(0, padding))
}

// offer begins a call after each gap for d, with a deadline of 1 s. It returns how
// many have succeeded in the last 2 s of that time.
func (r *planned) offer(n *cluster.Node, gap, d time.Duration) (succeeded int) {
	_ = r.w.Call(n.Process, time.Minute, func(context.Context) error { // no fault can kill it
		var calls sched.WaitGroup
		for begun := n.Now(); n.Since(begun) < d; {
			calls.Go(n.Scheduler, func() {
				ctx, cancel := n.WithTimeout(context.Background(), time.Second)
				defer cancel()
				if r.sendAt(ctx, n, 0) == nil && n.Since(begun) >= d-2*time.Second && n.Since(begun) < d {
					succeeded++
				}
			})
			n.Sleep(gap)
		}
		calls.Wait(n.Scheduler)
		return nil
	})
	return succeeded
}

// checkSnapshotsGoOn demands a new snapshot at each replica, where few commands
// call for one.
func (r *planned) checkSnapshotsGoOn() {
	w := r.w
	if !w.Consensus() || w.Int("snapshot-bytes") > 256 {
		return
	}
	entries := r.ledgers[0].entries
	last := entries[len(entries)-1].index
	for _, id := range r.cluster.Replicas() {
		w.Eventually(func() error {
			return r.cluster.At(id, func(ctx context.Context, n *cluster.Node) error {
				s, err := n.Groups[0].Status()
				if err != nil || s.Snapshot > last {
					return err
				}
				// The log must grow by the size of the last snapshot.
				_ = r.sendAt(ctx, n, min(int(s.SnapshotBytes), w.Scale(replicated.MaxCommand)))
				return fmt.Errorf("%s has applied the log up to %d, and takes no snapshot after that of %d", n.Name, s.Applied, s.Snapshot)
			})
		})
	}
}
