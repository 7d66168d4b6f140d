package client

import (
	"context"
	"errors"
	"math"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
	"github.com/tenet-go/tenet/machine"
)

// report is what a node tells the placer in each interval.
type report struct {
	node         machine.NodeID
	zone, region string
	factor       int
	// shards has the replicas that run.
	shards []usage
	// relayed means that the report has come on a detour. It is not encoded.
	relayed bool
}

// usage describes one replica.
type usage struct {
	number int
	leads  bool
	// load is in requests a second, since the last report. Only the leader counts
	// writes, and measures.
	load uint64
	measure
}

// measure is the size of a shard's current pairs, and a key that halves them, or "".
type measure struct {
	bytes  uint64
	middle string
}

func (p *report) appendTo(b []byte) []byte {
	b = wire.AppendString(wire.AppendString(wire.AppendUint(b, p.node), p.zone), p.region)
	b = wire.AppendUints(b, p.factor, len(p.shards))
	for _, u := range p.shards {
		b = wire.AppendString(wire.AppendUints(wire.AppendBool(wire.AppendUint(b, u.number), u.leads), u.load, u.bytes), u.middle)
	}
	return b
}

func readReport(r *wire.Reader) *report {
	p := &report{node: r.Node(), zone: r.String("zone"), region: r.String("region"), factor: int(r.AtMost("the factor", MaxReplicationFactor))}
	for range r.CountOf("number of shards", 5) {
		p.shards = append(p.shards, usage{
			int(r.AtMost("the shard", shard.MaxNumber)), r.Bool("leadership"), r.Uvarint("load"),
			measure{r.AtMost("the size", math.MaxInt64>>20), r.String("middle key")},
		})
	}
	return p
}

const (
	// pairsPerReport is how many pairs a shard scans in an interval, on average.
	pairsPerReport = 20_000
	// maxMiddle bounds the length of a key at which a shard splits by itself.
	maxMiddle = 1024
)

// meter tracks the usage of a replica. Only the reporting goroutine uses it.
type meter struct {
	measure
	// revision is that of the measure, and debt the scanned pairs not yet paid for.
	revision uint64
	debt     int
}

// usage updates the meter after some time has elapsed.
func (r *replica) usage(number int, leads bool, elapsed time.Duration) usage {
	m := &r.meter
	requests, writes := r.reads.Swap(0), r.writes.Swap(0)
	if m.debt = max(0, m.debt-pairsPerReport); leads {
		requests += writes
	}
	load := uint64(math.Round(float64(requests) / max(elapsed, time.Microsecond).Seconds()))
	if !leads {
		return usage{number: number, load: load}
	}
	var keys *kv.Frozen
	r.mu.Lock()
	// A shard that has not got all its keys yet would make its nodes look light.
	if phase, _ := r.state.Phase(); m.debt == 0 && r.opened.Load() && phase != shard.Filling && m.revision != r.state.Keys().Revision() {
		keys = r.state.Keys().Freeze()
	}
	r.mu.Unlock()
	if keys != nil {
		defer keys.Close()
		m.revision = keys.Revision()
		m.measure, m.debt = measureOf(keys)
	}
	return usage{number, m.revision != 0, load, m.measure}
}

// measureOf also returns the number of pairs.
func measureOf(keys *kv.Frozen) (m measure, count int) {
	all := kv.Get(kv.Prefix(""))
	for p := range keys.Pairs(all) { //nolint:errcheck // a state in memory does not fail
		m.bytes, count = m.bytes+p.Size(), count+1
	}
	before, below := "", uint64(0)
	for p := range keys.Pairs(all) { //nolint:errcheck // as above
		if before != "" && 2*below+p.Size() >= m.bytes {
			n := 0
			for n < len(before) && before[n] == p.Key[n] {
				n++
			}
			if n < maxMiddle {
				m.middle = p.Key[:n+1]
			}
			break
		}
		before, below = p.Key, below+p.Size()
	}
	return m, count
}

// stalled reports whether this node's disk keeps its replicas from making progress.
func (n *node) stalled() bool { return n.server.Host().Log().Writing > n.interval }

// report sends this node's report to the placer, and begins the leadership
// transfers that it asks for. A stalled node sends none, so it counts as down.
func (n *node) report(elapsed time.Duration) {
	if n.stalled() {
		return
	}
	p := &report{node: n.id, zone: n.config.Zone, region: n.config.Region, factor: n.config.ReplicationFactor}
	numbers, replicas := n.replicas()
	for i, r := range replicas {
		if r.node.Err() == nil {
			p.shards = append(p.shards, r.usage(numbers[i], n.leads(r), elapsed))
		}
	}
	ctx, cancel := n.rt.WithTimeout(n.life, 2*n.interval)
	defer cancel()
	var response []byte // the next report replaces one that fails
	if address := n.detour(); address != "" {
		response, _ = n.calls.Call(ctx, address, p.appendTo([]byte{callRelay}))
	} else {
		response, _ = n.sendReport(ctx, callReport, p)
	}
	for in := wire.NewReader(response); in.More() && !in.Failed(); {
		r, to := n.replicaOf(int(in.AtMost("the shard", shard.MaxNumber))), in.Node()
		if r != nil && !in.Failed() && r.transferring.CompareAndSwap(false, true) {
			n.spawn(&n.loops, func() { n.transfer(r, to) })
		}
	}
}

// sendReport sends a report to the leader of the first group.
func (n *node) sendReport(ctx context.Context, kind byte, p *report) ([]byte, error) {
	switch leader, _ := n.first.node.Leader(); leader {
	case 0:
		return nil, errors.New("the shard map has no leader")
	case n.id:
		return n.placer.hear(n.rt.Now(), p), nil
	default:
		return n.calls.Call(ctx, n.server.Host().AddressOf(leader), p.appendTo([]byte{kind}))
	}
}

// transfer tries one leadership transfer, during which the shard takes no writes.
// The placer retries in each interval, so the shard rests after a failure.
func (n *node) transfer(r *replica, to machine.NodeID) {
	defer r.transferring.Store(false)
	ctx, cancel := n.rt.WithTimeout(n.life, 2*n.interval)
	defer cancel()
	if r.node.Transfer(ctx, to) == nil {
		return
	}
	select {
	case <-sched.Case(n.rt, n.rt.After(settleIntervals*n.interval)):
	case <-sched.Wait(n.rt, n.life.Done()):
	}
}
