package store

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

// register is a key that clients overwrite. Its version must count the puts.
type register struct {
	*service.Run
	key string
	// puts counts those that may have taken effect.
	puts uint64
	// seen has each increase of the highest version that a client has seen.
	seen []sighting
	// revision is the highest that a put has returned, also before a restore.
	revision uint64
}

type sighting struct {
	at      time.Duration
	version uint64
}

// resetRegisters puts new registers before the first list and after the last.
func (w *workload) resetRegisters() {
	for i, key := range []string{busyKeys.Key, w.lists.keys[len(w.lists.keys)-1]} {
		old := cmp.Or(w.registers[i], &register{})
		w.registers[i] = &register{Run: w.Run, revision: old.revision, key: fmt.Sprint(key, " probe ", w.restores)}
	}
}

// seenBy returns the highest version that was seen by some time.
func (r *register) seenBy(at time.Duration) uint64 {
	for _, s := range slices.Backward(r.seen) {
		if s.at <= at {
			return s.version
		}
	}
	return 0
}

func (r *register) checkVersion(c *service.Client, p kv.Pair, least uint64) {
	if p.Version < least || p.Version > r.puts {
		r.Failf(service.Linearizability, "%s finds version %d of %q, expected %d to %d", c.Name, p.Version, r.key, least, r.puts)
	}
}

func (r *register) write(ctx context.Context, c *service.Client) (kv.Pair, error) {
	least, revision := r.seenBy(r.Elapsed())+1, r.revision
	r.puts++
	a, err := conditional.Call(ctx, c, kv.Txn{Then: []kv.Op{kv.Put(r.key, c.Name), kv.Get(kv.Span{Key: r.key})}})
	if r.NotApplied("a put", err) {
		r.puts--
	}
	if err != nil {
		return kv.Pair{}, err
	}
	p := find(a.Results[1].Pairs, r.key)
	r.revision = max(r.revision, p.ModRevision)
	if p.ModRevision <= revision {
		r.Failf(service.Linearizability, "%s puts %+v after revision %d", c.Name, p, revision)
	}
	if r.checkVersion(c, p, least); p.Version > r.seenBy(r.Elapsed()) {
		r.seen = append(r.seen, sighting{r.Elapsed(), p.Version})
	}
	return p, nil
}

func (r *register) put(ctx context.Context, c *service.Client) error {
	_, err := r.write(ctx, c)
	return err
}

func (r *register) get(ctx context.Context, c *service.Client) error { return r.getAged(ctx, c, 0) }

func (r *register) getAged(ctx context.Context, c *service.Client, age time.Duration) error {
	least := r.seenBy(r.Elapsed() - age - age/10) // clocks drift
	a, err := get.Call(ctx, c, query{kv.Get(kv.Span{Key: r.key}), age})
	if err == nil {
		r.checkVersion(c, find(a.Results[0].Pairs, r.key), least)
	}
	return err
}

var watchFrom = service.NewOp("store.Watch", func(ctx context.Context, h *handle, p kv.Pair) (kv.Change, error) {
	return first(h.api.Strong().Watch(ctx, kv.Span{Key: p.Key}, p.ModRevision))
})

// operate reads a recent version. Then it puts one, and finds that by its revision.
func (r *register) operate(ctx context.Context, c *service.Client) error {
	if err := r.getAged(ctx, c, r.Jitter(time.Second)); err != nil {
		return err
	}
	p, err := r.write(ctx, c)
	if err != nil {
		return err
	}
	c.Linger(ctx, r.Duration("pause"))
	old := kv.Get(kv.Span{Key: r.key})
	old.Revision = p.ModRevision
	if a, err := get.Call(ctx, c, query{Get: old}); err == nil && find(a.Results[0].Pairs, r.key) != p {
		r.Failf(service.APIContract, "%s reads %+v at the revision of %+v", c.Name, a.Results[0].Pairs, p)
	}
	change, err := watchFrom.Call(ctx, c, p)
	if err == nil && (change.Revision != p.ModRevision || !slices.Equal(change.Pairs, []kv.Pair{p})) {
		r.Failf(noGaps, "a watch at %s from the revision of %+v begins with %+v", c.Name, p, change)
	}
	return err
}
