package kv

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/kv"
)

// The parts of the key space, in order. Random calls write only from "a" to "g",
// and read from "a" on.
const (
	filled     = "0/"
	probed     = "probe"
	backends   = "svc/"
	registered = backends + "r"
)

var (
	// Some keys are prefixes of others, or have the least or the greatest byte.
	keys       = []string{"a", "a\x00", "b", "b\xff", "c", "d", "e", "f"}
	usualKeys  = kv.Span{Key: "a", End: kv.Last}
	everything = kv.Span{Key: "\x00", End: kv.Last}
)

// sharedLeases is the highest ID of the leases that any client may grant, renew
// and revoke.
const sharedLeases = 3

func (w *workload) oneIn(n int) bool { return w.Rand().IntN(n) == 0 }

func pick[T any](w *workload, from ...T) T { return from[w.Rand().IntN(len(from))] }

// unique returns a text that no other call returns.
func (w *workload) unique() string {
	w.serial++
	return strconv.Itoa(w.serial)
}

func (w *workload) drawValue() string {
	switch w.Rand().IntN(32) {
	case 0, 1:
		return ""
	case 2:
		return w.unique() + strings.Repeat(".", w.Rand().IntN(3000))
	case 3, 4, 5, 6:
		return w.unique() + strings.Repeat(".", 120+w.Rand().IntN(16)) // around a length of two bytes
	}
	return w.unique()
}

// drawSpan returns a span to write, which may be empty.
func (w *workload) drawSpan() kv.Span {
	key := pick(w, keys...)
	return pick(w, kv.Span{Key: key}, kv.Span{Key: key}, kv.Prefix(key), kv.Span{Key: key, End: pick(w, keys...)})
}

// drawRevision returns one that can be read, or one just outside of those.
func (w *workload) drawRevision() uint64 {
	history := w.now().history
	return max(pick(w, pick(w, history...), history[0], w.now().latest()).number+w.Rand().Uint64N(3)-1, 1)
}

// drawLease mostly returns a lease that exists, or 0 if there is none.
func (w *workload) drawLease() uint64 {
	switch leases := w.now().leases; {
	case w.oneIn(8):
		return 1 + w.Rand().Uint64N(sharedLeases)
	case len(leases) > 0:
		return pick(w, leases...).id
	}
	return 0
}

func (w *workload) drawGet() kv.Op {
	o := kv.Get(pick(w, usualKeys, w.drawSpan()))
	if w.oneIn(4) {
		o.Revision = w.drawRevision()
	}
	if w.oneIn(2) {
		o.Limit, o.Without = w.Rand().Uint64N(4), pick(w, kv.WithoutNothing, kv.WithoutValues, kv.WithoutPairs)
	}
	return o
}

func (w *workload) drawPut() kv.Op {
	o := kv.Op{Kind: kv.KindPut, Span: kv.Span{Key: pick(w, keys...)}, Previous: w.oneIn(2)}
	old := w.now().latest().pair(o.Key)
	if old.Version != 0 || w.oneIn(8) {
		o.Keep = pick(w, kv.KeepNothing, kv.KeepNothing, kv.KeepValue, kv.KeepLease, kv.KeepBoth)
	}
	if o.Keep&kv.KeepValue == 0 {
		o.Value = w.drawValue()
	}
	if o.Keep&kv.KeepLease == 0 && !w.oneIn(3) {
		o.Lease = cmp.Or(pick(w, old.Lease, 0), w.drawLease())
	}
	return o
}

// drawCondition compares with what a key has at present, so that it is close.
func (w *workload) drawCondition() kv.Condition {
	c := kv.Condition{
		Span: w.drawSpan(), Target: pick(w, kv.Version, kv.CreateRevision, kv.ModRevision, kv.Value, kv.Lease),
		Relation: pick(w, kv.Equal, kv.Equal, kv.Greater, kv.Less, kv.NotEqual),
	}
	if p := w.now().latest().pair(pick(w, c.Key, c.Key, pick(w, keys...))); c.Target == kv.Value {
		c.Text = p.Value
	} else {
		c.Number = field(p, c.Target)
	}
	return c
}

// drawTxn returns a transaction that may be invalid: see writesTwice.
func (w *workload) drawTxn(depth int) kv.Txn {
	t := kv.Txn{Then: w.drawOps(1+w.Rand().IntN(3), depth)}
	for range pick(w, 0, 0, 1, 1, 2) {
		t.If = append(t.If, w.drawCondition())
	}
	if len(t.If) > 0 {
		t.Else = w.drawOps(w.Rand().IntN(3), depth)
	}
	return t
}

func (w *workload) drawOps(n, depth int) (ops []kv.Op) {
	for range n {
		switch choice := w.Rand().IntN(10); {
		case choice == 0 && depth > 0:
			ops = append(ops, kv.Nested(w.drawTxn(depth-1)))
		case choice == 1:
			ops = append(ops, kv.Op{Kind: kv.KindDelete, Span: w.drawSpan(), Previous: w.oneIn(2)})
		case choice < 4:
			ops = append(ops, w.drawGet())
		default:
			ops = append(ops, w.drawPut())
		}
	}
	return ops
}

// writesTwice reports whether one operation may put a key that another may write.
func writesTwice(t *kv.Txn) bool {
	for _, ops := range [][]kv.Op{t.Then, t.Else} {
		for i, o := range ops {
			if o.Txn != nil && writesTwice(o.Txn) || slices.ContainsFunc(ops[:i], func(other kv.Op) bool { return conflict(o, other) }) {
				return true
			}
		}
	}
	return false
}

func conflict(a, b kv.Op) bool {
	switch {
	case a.Kind == kv.KindGet || b.Kind == kv.KindGet:
		return false
	case a.Kind == kv.KindTxn:
		return slices.ContainsFunc(slices.Concat(a.Txn.Then, a.Txn.Else), func(o kv.Op) bool { return conflict(o, b) })
	case b.Kind == kv.KindTxn:
		return conflict(b, a)
	}
	return a.Kind == kv.KindPut && contains(b.Span, a.Key) || b.Kind == kv.KindPut && contains(a.Span, b.Key)
}

// drawAction returns one that is no transaction.
func (w *workload) drawAction() kv.Action {
	id := 1 + w.Rand().Uint64N(sharedLeases)
	switch w.Rand().IntN(8) {
	case 0:
		return kv.Resize{Limits: kv.Limits{Total: kv.DefaultLimits.Total, History: pick(w, 1, 4<<10, 32<<10, kv.DefaultLimits.History)}}
	case 1, 2:
		return kv.Compact{Revision: w.drawRevision()}
	case 3:
		return kv.Revoke{Lease: id}
	case 4:
		return kv.Renew{Lease: id}
	}
	return kv.Grant{Lease: id, TTL: pick[uint64](w, 4, 8, 12)} // whole seconds, for etcd's API
}
