package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/shard"
)

const (
	// callPin has a random ID, a shard and an era. The response has the shard's
	// limits, or is empty if the snapshot is stale.
	callPin byte = iota + 64
	// callPage has that ID, a size and a span. The response is a kv.Answer.
	callPage

	// pinLife is how long a node keeps a part of a snapshot after the last call.
	pinLife   = time.Minute
	pageBytes = 1 << 20

	// maxSnapshots limits the open snapshots that a node has taken, and maxPins the
	// parts of one shard that it keeps for other nodes, even after their Close.
	maxSnapshots, maxPins = 8, 32
)

// Digest implements rsm.Digester. Equal states have equal snapshots.
func (r *replica) Digest() io.WriterTo { return r.Snapshot() }

// Snapshot holds all keys as a [Store.View] would see them, for as long as it takes
// to read them. It blocks neither transactions, compactions nor handoffs.
type Snapshot struct {
	// Limits are the highest limits of any shard.
	Limits kv.Limits
	node   *node
	parts  []part
	end    func()
}

// part is a span of a snapshot. It is pinned here, or under an ID at an address.
type part struct {
	span    kv.Span
	limits  kv.Limits
	pinned  *shard.Pinned
	address string
	id      uint64
}

var errStale = errors.New("handoffs or compactions keep overtaking the snapshot")

// Snapshot takes a snapshot that has all writes that were acknowledged before the
// call. One replica of each shard keeps the old versions of its keys in memory
// until up to a minute after Close.
//
// Snapshot must be called on a node, and fails if that node has 8 open snapshots.
// It waits while each replica of a shard keeps 32 snapshots for other nodes.
func (s *Store) Snapshot(ctx context.Context) (*Snapshot, error) {
	if s.node == nil {
		return nil, errors.New("shard: only a node can take a snapshot, not a client from Dial")
	}
	release := s.node.snapshots.take(0, maxSnapshots)
	if release == nil {
		return nil, fmt.Errorf("shard: node %d has %d snapshots or backups in progress, which is the limit: retry when one has ended", s.node.id, maxSnapshots)
	}
	var parts []part
	var end context.CancelFunc
	err := s.ready(ctx)
	for retries := 0; err == nil && parts == nil; retries++ {
		t := s.table.Load()
		var latest uint64
		if _, latest, err = s.readEras(ctx); err == nil {
			parts, end, err = s.node.pinAll(ctx, latest+1)
		}
		if errors.Is(err, errStale) || errors.Is(err, errNoSnapshot) {
			if stop := s.backOff(ctx, t, retries); stop != nil {
				err = errors.Join(stop, err)
			} else {
				err = nil
			}
		}
	}
	if err != nil {
		release()
		return nil, fmt.Errorf("shard: take a snapshot: %w", err)
	}
	snapshot := &Snapshot{node: s.node, parts: parts, end: func() { end(); release() }}
	for _, p := range parts {
		snapshot.Limits = kv.Limits{Total: max(snapshot.Limits.Total, p.limits.Total), History: max(snapshot.Limits.History, p.limits.History)}
	}
	return snapshot, nil
}

// pinAll pins all keys until end is called. It renews each remote part from the
// start, because another shard may make it wait for longer than pinLife.
func (n *node) pinAll(ctx context.Context, era uint64) (parts []part, end context.CancelFunc, err error) {
	open, end := context.WithCancel(n.life)
	renew := func(p part) {
		n.spawn(&n.loops, func() {
			n.every(open, pinLife/4, func() { _, _ = n.page(open, p, 0) }) // Pairs reports a loss
		})
	}
	if parts, err = n.pinSpan(ctx, kv.Prefix(""), era, renew, 0); err == nil {
		err = n.confirm(ctx, era)
	}
	if err != nil {
		end()
		return nil, nil, err
	}
	return parts, end, nil
}

// pinSpan pins each shard of a span as soon as it has an era, so that only a
// handoff that begins and ends in between makes the snapshot stale.
func (n *node) pinSpan(ctx context.Context, span kv.Span, era uint64, renew func(part), retries int) ([]part, error) {
	t := n.table.Load()
	parts, errs := make([][]part, len(t.Serving)), make([]error, len(t.Serving))
	n.together(len(parts), func(i int) {
		own, overlaps := t.Serving[i].Overlap(span)
		if !overlaps {
			return
		}
		a, err := n.send(ctx, shard.Request{Shard: t.numbers[i], Command: shard.Advance{Era: era}})
		if err == nil && a.Outcome == shard.Done {
			p := part{span: own}
			if err = n.pinShard(ctx, t.routes[t.numbers[i]], era, &p); err == nil && p.pinned == nil {
				renew(p)
			}
			parts[i] = []part{p}
		} else if err == nil {
			if err = n.backOff(ctx, t, retries); err == nil {
				parts[i], errs[i] = n.pinSpan(ctx, own, era, renew, retries+1)
			}
		}
		if err != nil {
			errs[i] = fmt.Errorf("shard %d: %w", t.numbers[i], err)
		}
	})
	if err := cmp.Or(errs...); err != nil {
		return nil, err
	}
	return slices.Concat(parts...), nil
}

// pinShard tries this node's replica, and then the others.
func (n *node) pinShard(ctx context.Context, r *route, era uint64, p *part) error {
	var cause error // of the last attempt that ctx did not cut short
	for retries := 0; !r.isClosed(); retries++ {
		t := n.table.Load()
		holders, err := r.holders()
		if r.local() != nil {
			if p.pinned, err = n.pin(ctx, r.Number, era); err == nil {
				p.limits = p.pinned.Limits
				return nil
			}
		}
		for i := 0; i < len(holders) && !errors.Is(err, errStale); i++ {
			var response []byte
			p.address, p.id = holders[i].Address, n.rt.Rand().Uint64()
			if response, err = n.calls.Call(ctx, p.address, wire.AppendUints([]byte{callPin}, p.id, uint64(r.Number), era)); err == nil && len(response) == 0 {
				err = errStale
			} else if in := wire.NewReader(response); err == nil {
				p.limits = kv.Limits{Total: in.Uvarint("total limit"), History: in.Uvarint("limit of the history")}
				return in.End()
			}
		}
		if errors.Is(err, errStale) {
			break
		}
		if cause == nil || ctx.Err() == nil {
			cause = err
		}
		if stop := n.backOff(ctx, t, retries); stop != nil {
			return errors.Join(stop, cause)
		}
	}
	return errStale
}

// pin pins this node's replica of a shard.
func (n *node) pin(ctx context.Context, number int, era uint64) (*shard.Pinned, error) {
	r := n.replicaOf(number)
	if r == nil {
		return nil, fmt.Errorf("node %d has no replica of shard %d", n.id, number)
	}
	ctx, cancel := n.rt.WithTimeout(ctx, 2*n.interval)
	defer cancel()
	if err := r.untilFresh(ctx, func(s *shard.State) bool { return s.CanPin(era) != shard.Blocked }); err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if p := r.state.Pin(era); p != nil {
		return p, nil
	}
	return nil, errStale
}

// quota counts the uses of numbered resources. The zero value is ready to use.
type quota struct {
	mu   sync.Mutex
	used map[int]int
}

// take returns nil if a resource is at its limit. release may be called repeatedly.
func (q *quota) take(number, limit int) (release func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.used[number] >= limit {
		return nil
	} else if q.used == nil {
		q.used = map[int]int{}
	}
	q.used[number]++
	return sync.OnceFunc(func() {
		q.mu.Lock()
		defer q.mu.Unlock()
		if q.used[number]--; q.used[number] == 0 {
			delete(q.used, number)
		}
	})
}

// heldPin is a part of another node's snapshot.
type heldPin struct {
	*shard.Pinned
	expiry sched.Timer
}

func (n *node) servePin(ctx context.Context, r *wire.Reader) ([]byte, error) {
	id, number, era := r.Uvarint("ID"), int(r.AtMost("the shard", shard.MaxNumber)), r.Uvarint("era")
	if err := errors.Join(r.End(), rpc.RequireNode(ctx)); err != nil {
		return nil, err
	}
	p, err := n.pin(ctx, number, era)
	if errors.Is(err, errStale) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	release := n.pinned.take(number, maxPins)
	if release == nil {
		return nil, fmt.Errorf("node %d keeps %d snapshots or backups of shard %d, which is the limit: each is released within %v after it has ended", n.id, maxPins, number, pinLife)
	}
	n.pins.Store(id, heldPin{p, n.rt.AfterFunc(pinLife, func() { n.pins.Delete(id); release() })})
	return wire.AppendUints(nil, p.Limits.Total, p.Limits.History), nil
}

func (n *node) servePage(ctx context.Context, r *wire.Reader) ([]byte, error) {
	id, size, span := r.Uvarint("ID"), r.AtMost("the size", pageBytes), kv.Span{Key: r.String("key"), End: r.String("end")}
	if err := errors.Join(r.End(), rpc.RequireNode(ctx)); err != nil {
		return nil, err
	}
	found, _ := n.pins.Load(id)
	p, ok := found.(heldPin)
	if !ok {
		return nil, fmt.Errorf("node %d has restarted or was unreachable, and has lost its part of the snapshot", n.id)
	}
	p.expiry.Reset(pinLife)
	pairs := p.Page(span, size)
	return []byte(kv.Answer{Outcome: kv.Done, Results: []kv.Result{{Count: uint64(len(pairs)), Pairs: pairs}}}.Encode()), nil
}

func (n *node) page(ctx context.Context, p part, size uint64) ([]kv.Pair, error) {
	if p.pinned != nil {
		return p.pinned.Page(p.span, size), ctx.Err()
	}
	response, err := n.calls.Call(ctx, p.address, wire.AppendString(wire.AppendString(wire.AppendUints([]byte{callPage}, p.id, size), p.span.Key), p.span.End))
	if err != nil {
		return nil, err
	}
	a, err := kv.DecodeAnswer(string(response))
	if err != nil || len(a.Results) != 1 {
		return nil, errors.Join(fmt.Errorf("the node at %s has sent an invalid page", p.address), err)
	}
	return a.Results[0].Pairs, nil
}

// Pairs yields all pairs in key order, and fetches about 1 MiB at a time. It ends
// with an error if a node that holds a part becomes unreachable.
func (s *Snapshot) Pairs(ctx context.Context) iter.Seq2[kv.Pair, error] {
	return func(yield func(kv.Pair, error) bool) {
		for _, p := range s.parts {
			for more := true; more; {
				pairs, err := s.node.page(ctx, p, uint64(s.node.rt.Scale(pageBytes)))
				if err != nil {
					yield(kv.Pair{}, fmt.Errorf("shard: read a snapshot: %w", err))
					return
				}
				for _, pair := range pairs {
					if p.span.Key = pair.Key + "\x00"; !yield(pair, nil) {
						return
					}
				}
				more = len(pairs) > 0
			}
		}
	}
}

// Close releases the snapshot.
func (s *Snapshot) Close() { s.end() }
