package systems

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/cluster"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm"
)

// KV is the key-value store, with clients inside and outside the nodes. Its
// revisions are the witness of linearizability: each must follow from the one
// before by a client's write or a lease's end, and each response must agree
// with a revision that was the latest at some moment of its call.
var KV = &sim.System{Name: "kv", Marks: cluster.Marks(), Settings: cluster.Settings, Faults: cluster.Faults, New: newKVRun}

type kvRun struct {
	w *sim.World
	// services are those of all incarnations since the last restore.
	services []*client.Service
	history  []revision
	writes   map[string]*kvWrite // by value
	leases   map[uint64]*client.Lease
	watchers []*watcher
	// acknowledged is the last revision in a response that is not lost, floor the
	// least that a call may see, oldFloor that for a read with readAge, and
	// compacted the highest compaction that may have happened.
	acknowledged, floor, oldFloor, compacted uint64
	restoring                                bool
}

type revision struct {
	number  uint64
	changes []kv.Pair
	keys    map[string]kv.Pair
	// restored says that the history has a gap before it.
	restored bool
}

type kvWrite struct {
	kv.Txn
	floor, applied uint64
	refused        error
}

// watcher has seen all changes before next. 0 stands for the start of its
// watch, which is unknown: no change is required of a watcher that has not had
// one.
type watcher struct {
	p    *sim.Process
	span kv.Span
	next uint64
}

const readAge = time.Second

var allKeys = kv.Span{Key: "a", End: kv.Last}

func newKVRun(w *sim.World) sim.Service {
	r := &kvRun{w: w, history: []revision{{number: 1, keys: map[string]kv.Pair{}}}, writes: map[string]*kvWrite{}, leases: map[uint64]*client.Lease{}}
	c := cluster.New(w, cluster.Application{
		Groups: 1,
		New: func(*sim.Process, int) rsm.StateMachine {
			r.services = append(r.services, client.NewService())
			return r.services[len(r.services)-1]
		},
		Serve:  func(n *cluster.Node) { r.work(n.Process, client.New(n.Apps[0].(*client.Service).At(n.Groups[0]))) },
		Remote: func(p *sim.Process, clients []*replicated.Client) { r.work(p, client.New(clients[0])) },
		Backup: func() func(uint64) {
			acknowledged := r.acknowledged
			return func(uint64) {
				r.floor = r.latest().number + 1
				r.services, r.restoring, r.acknowledged = nil, true, acknowledged
				clear(r.leases)
			}
		},
	})
	w.Go(func() {
		for ; ; w.Sleep(50 * time.Millisecond) {
			r.latest() // to see soon when a lease ends
		}
	})
	return checking(c.Service(), func() {
		w.Await("all leases expire", func() bool {
			return !slices.ContainsFunc(r.latest().get(allKeys), func(p kv.Pair) bool { return p.Lease != 0 })
		})
		for _, id := range c.Replicas() {
			if w.Setting("log") == "replay" { // a standby applies commands only for a read
				w.Eventually(func() error {
					return c.At(id, func(ctx context.Context, n *cluster.Node) error { return n.Groups[0].Read(ctx, func() {}) })
				})
			}
		}
		for _, k := range r.watchers {
			if m := k.p.Machine; !k.p.Killed() && (m == nil || slices.Contains(c.Replicas(), m.ID)) {
				w.Await("the watcher at "+k.p.Name+" gets all changes", func() bool { return k.next == 0 || r.expected(k).Revision == 0 })
			}
		}
	})
}

func within(span kv.Span, pairs []kv.Pair) []kv.Pair {
	return slices.DeleteFunc(slices.Clone(pairs), func(p kv.Pair) bool { return !span.Contains(p.Key) })
}

func (v revision) get(span kv.Span) []kv.Pair {
	return within(span, slices.SortedFunc(maps.Values(v.keys), func(a, b kv.Pair) int { return cmp.Compare(a.Key, b.Key) }))
}

// from returns the revisions from a number on.
func (r *kvRun) from(number uint64) []revision {
	at, _ := slices.BinarySearchFunc(r.history, number, func(v revision, n uint64) int { return cmp.Compare(v.number, n) })
	return r.history[at:]
}

// latest adds to the history what any replica has applied, and returns its end.
func (r *kvRun) latest() revision {
	last := func() revision { return r.history[len(r.history)-1] }
	for _, service := range r.services {
		service.View(func(s *kv.State) {
			if r.restoring && s.Revision() > last().number {
				v, get := revision{number: s.Compacted(), restored: true}, kv.Get(allKeys)
				get.Revision = v.number
				backups := r.from(r.acknowledged)
				at := slices.IndexFunc(backups, func(b revision) bool { return slices.Equal(b.get(allKeys), s.Get(get).Results[0].Pairs) })
				if at < 0 || v.number <= last().number {
					r.w.Failf("revisions grow across a restore", "the restored store begins at revision %d with %v, but the lost one had reached %d, "+
						"and acknowledged %d before the backup", v.number, s.Get(get).Results, last().number, r.acknowledged)
					return
				}
				v.keys = backups[at].keys
				r.history, r.restoring, r.compacted = append(r.history, v), false, v.number
			}
			for n := last().number + 1; n <= s.Revision(); n++ {
				changes := s.Changes(kv.Changes{Span: allKeys, From: n}).Results[0].Pairs
				r.history = append(r.history, r.follow(last(), slices.DeleteFunc(changes, func(p kv.Pair) bool { return p.ModRevision != n })))
			}
		})
	}
	return last()
}

// follow checks the changes of the revision after v, and returns that revision.
func (r *kvRun) follow(v revision, changes []kv.Pair) revision {
	next := revision{number: v.number + 1, keys: maps.Clone(v.keys)}
	var ops []kv.Op
	if write := r.writes[changes[0].Value]; write != nil {
		switch {
		case write.refused != nil:
			r.w.Failf(notAppliedIsTrue, "revision %d has %v, but its write returned: %v", next.number, changes, write.refused)
		case write.applied != 0 || next.number <= write.floor || !write.holds(v):
			r.w.Failf(linearizability, "revision %d has %v after %v, by the write %+v", next.number, changes, v.keys, *write)
		}
		ops, write.applied = write.Then, next.number
	} else if id := v.keys[changes[0].Key].Lease; id != 0 {
		if l := r.leases[id]; l != nil && r.w.Int("drift") == 0 && l.Context().Err() == nil {
			r.w.Failf("a lease's context ends first", "revision %d deletes %v, but the context of their lease has not ended", next.number, changes)
		}
		for _, p := range v.get(allKeys) {
			if p.Lease == id {
				ops = append(ops, kv.Delete(kv.Span{Key: p.Key}))
			}
		}
	}
	for _, o := range ops {
		switch old, found := v.keys[o.Key]; {
		case o.Kind == kv.KindPut:
			next.keys[o.Key] = kv.Pair{Key: o.Key, Value: o.Value, Lease: o.Lease, Version: old.Version + 1,
				CreateRevision: cmp.Or(old.CreateRevision, next.number), ModRevision: next.number}
			next.changes = append(next.changes, next.keys[o.Key])
		case o.Kind == kv.KindDelete && found:
			delete(next.keys, o.Key)
			next.changes = append(next.changes, kv.Pair{Key: o.Key, ModRevision: next.number})
		}
	}
	if !slices.Equal(changes, next.changes) {
		r.w.Failf(linearizability, "revision %d has the changes %v, expected %v", next.number, changes, next.changes)
	}
	return next
}

func (w *kvWrite) holds(v revision) bool {
	return len(w.If) == 0 || v.keys[w.If[0].Key].ModRevision == w.If[0].Number
}

// seen checks a response whose last result has all keys, and returns its
// revision.
func (r *kvRun) seen(p *sim.Process, a kv.Answer, floor uint64) revision {
	r.latest()
	later, pairs := r.from(a.Revision), a.Results[len(a.Results)-1].Pairs
	if a.Revision < floor || len(later) == 0 || later[0].number != a.Revision || !slices.Equal(pairs, later[0].get(allKeys)) {
		r.w.Failf(linearizability, "%s reads %v in revision %d, expected the keys of a revision from %d on", p.Name, pairs, a.Revision, floor)
		return revision{}
	}
	r.floor, r.acknowledged = max(r.floor, a.Revision), max(r.acknowledged, a.Revision)
	r.w.AfterFunc(readAge*11/10, func() { r.oldFloor = max(r.oldFloor, a.Revision) }) // clocks drift
	return later[0]
}

func (r *kvRun) work(p *sim.Process, store *client.Store) {
	k := &watcher{p: p, span: []kv.Span{allKeys, {Key: "a"}, {Key: "b", End: "d"}}[p.Rand().IntN(3)]}
	r.watchers = append(r.watchers, k)
	p.Go(func() {
		for p.Stopping.Err() == nil {
			r.watch(k, store)
			linger(p.Stopping, p, time.Second)
		}
	})
	p.Work(func(ctx context.Context) error {
		switch choice := p.Rand().IntN(16); {
		case choice < 8:
			return r.write(ctx, p, store, 0)
		case choice < 13:
			floor, age := r.floor, time.Duration(0)
			if choice < 10 {
				floor, age = r.oldFloor, readAge
			}
			a, err := store.Get(ctx, kv.Get(allKeys), age)
			if err == nil {
				r.seen(p, a, floor)
			}
			return err
		case choice == 13:
			at := r.latest().number
			r.compacted = max(r.compacted, at)
			_, err := store.Do(ctx, kv.Compact{Revision: at})
			wasRefused(r.w, "a compaction", err)
			return err
		}
		lease, err := store.Lease(ctx, time.Second<<p.Rand().IntN(2))
		if wasRefused(r.w, "Lease", err); err != nil {
			return err
		}
		r.leases[lease.ID()] = lease
		err = r.write(ctx, p, store, lease.ID())
		if linger(lease.Context(), p, 4*time.Second); p.Rand().IntN(2) == 0 {
			wasRefused(r.w, "Revoke", lease.Revoke(ctx))
		}
		return err
	})
}

// write puts a new value, perhaps under a condition, and deletes another key.
func (r *kvRun) write(ctx context.Context, p *sim.Process, store *client.Store, lease uint64) error {
	keys := p.Rand().Perm(6)
	key := func(i int) string { return string(rune('a' + keys[i])) }
	put := kv.Put(key(0), fmt.Sprintf("write %d of %s", len(r.writes), p.Name))
	if put.Lease = lease; lease != 0 && p.Rand().IntN(4) > 0 {
		put.Key += " with a lease" // which other writes leave alone
	}
	write := &kvWrite{floor: r.floor, Txn: kv.Txn{Then: []kv.Op{put, kv.Get(allKeys)}, Else: []kv.Op{kv.Get(allKeys)}}}
	if p.Rand().IntN(2) == 0 {
		write.If = []kv.Condition{kv.Unchanged(key(2), r.latest().keys[key(2)].ModRevision)}
	}
	if p.Rand().IntN(4) == 0 {
		write.Then = slices.Insert(write.Then, 1, kv.Delete(kv.Span{Key: key(1)}))
	}
	r.writes[put.Value] = write
	a, err := store.Txn(ctx, write.Txn)
	r.w.Logf("%s ends in revision %d: %v", put.Value, a.Revision, err)
	if r.latest(); wasRefused(r.w, "Txn", err) {
		write.refused = err
	} else if err == nil {
		if v := r.seen(p, a, write.floor); a.Outcome == kv.Otherwise && !write.holds(v) {
			write.refused = errors.New("the condition does not hold")
		} else if a.Outcome != kv.Done || write.applied != a.Revision {
			r.w.Failf(linearizability, "the write %+v returns %+v", *write, a)
		}
	}
	if write.refused != nil && write.applied != 0 {
		r.w.Failf(notAppliedIsTrue, "%s is in revision %d, but its write returns: %v", put.Value, write.applied, write.refused)
	}
	return err
}

// expected returns the watcher's next change. It has no pairs at the gap of a
// restore, and no revision either at the end of the history.
func (r *kvRun) expected(k *watcher) kv.Change {
	r.latest()
	for _, v := range r.from(k.next) {
		if pairs := within(k.span, v.changes); len(pairs) > 0 || v.restored && v.number > k.next {
			return kv.Change{Revision: v.number, Pairs: pairs}
		}
	}
	return kv.Change{}
}

// watch continues a watch, or begins at an old revision or now, and ends early
// at times.
func (r *kvRun) watch(k *watcher, store *client.Store) {
	if random := k.p.Rand(); random.IntN(3) == 0 {
		k.next = r.history[random.IntN(len(r.history))].number * random.Uint64N(2)
	}
	floor := r.floor
	for c, err := range store.Watch(k.p.Stopping, k.span, k.next) {
		r.latest()
		if compacted := (*kv.CompactedError)(nil); errors.As(err, &compacted) {
			if compacted.Revision <= k.next || compacted.Revision > r.compacted {
				r.w.Failf(apiContract, "a watch at %s from revision %d fails, after compactions up to %d: %v", k.p.Name, k.next, r.compacted, err)
			}
			k.next = compacted.Revision
		}
		if err != nil {
			return
		}
		k.next = cmp.Or(k.next, max(c.Revision, floor+1))
		if want := r.expected(k); c.Revision != want.Revision || !slices.Equal(c.Pairs, want.Pairs) {
			r.w.Failf("watches have no gaps", "the watch of %q at %s from revision %d gets %v, expected %v", k.span, k.p.Name, k.next, c, want)
		}
		if k.next = c.Revision + 1; k.p.Rand().IntN(32) == 0 {
			return
		}
	}
}
