// Package kvdraw draws commands of package kv, for Tenet's own tests. Keys and
// leases are few, so that commands meet.
package kvdraw

import (
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/kv"
)

var keys = rapid.StringOfN(rapid.RuneFrom([]rune("abcd")), 1, 3, -1)

// Span draws a key or a range.
func Span(t *rapid.T) kv.Span {
	from := keys.Draw(t, "key")
	return kv.Span{Key: from, End: rapid.SampledFrom([]string{"", "", kv.Last, from + "~", "c", "a"}).Draw(t, "end")}
}

// Op draws an operation for a store at a revision.
func Op(t *rapid.T, revision uint64) kv.Op {
	switch rapid.SampledFrom([]kv.Kind{kv.KindGet, kv.KindPut, kv.KindPut, kv.KindPut, kv.KindDelete, kv.KindTxn}).Draw(t, "kind") {
	case kv.KindTxn:
		return kv.Nested(*Txn(t, revision))
	case kv.KindGet:
		o := kv.Get(Span(t))
		o.Limit, o.Without = rapid.Uint64Range(0, 2).Draw(t, "limit"), rapid.SampledFrom([]kv.Without{0, 0, 1, 2}).Draw(t, "without")
		if rapid.Bool().Draw(t, "old") {
			o.Revision = rapid.Uint64Range(0, revision+1).Draw(t, "revision")
		}
		return o
	case kv.KindPut:
		o := kv.Put(keys.Draw(t, "key"), rapid.StringN(0, 3, -1).Draw(t, "value"))
		o.Lease, o.Previous = rapid.SampledFrom([]uint64{0, 0, 0, 1, 2, 3}).Draw(t, "lease"), rapid.Bool().Draw(t, "previous")
		switch o.Keep = rapid.SampledFrom([]kv.Keep{0, 0, 0, 1, 2, 3}).Draw(t, "keep"); o.Keep {
		case kv.KeepValue:
			o.Value = ""
		case kv.KeepLease:
			o.Lease = 0
		case kv.KeepBoth:
			o.Value, o.Lease = "", 0
		}
		return o
	}
	o := kv.Delete(Span(t))
	o.Previous = rapid.Bool().Draw(t, "previous")
	return o
}

func condition(t *rapid.T, revision uint64) kv.Condition {
	c := kv.Condition{Span: Span(t), Target: kv.Target(rapid.IntRange(1, 5).Draw(t, "target")), Relation: kv.Relation(rapid.IntRange(1, 4).Draw(t, "relation"))}
	if c.Target == kv.Value {
		c.Text = rapid.StringN(0, 1, -1).Draw(t, "value")
	} else {
		c.Number = rapid.Uint64Range(0, revision).Draw(t, "number")
	}
	return c
}

// Txn draws a transaction for a store at a revision. It may be invalid.
func Txn(t *rapid.T, revision uint64) *kv.Txn {
	txn := &kv.Txn{}
	for range rapid.IntRange(0, 2).Draw(t, "conditions") {
		txn.If = append(txn.If, condition(t, revision))
	}
	for range rapid.IntRange(0, 3).Draw(t, "then") {
		txn.Then = append(txn.Then, Op(t, revision))
	}
	for range rapid.IntRange(0, 2).Draw(t, "else") {
		txn.Else = append(txn.Else, Op(t, revision))
	}
	return txn
}

// Command draws a command for a store at a tick and a revision. It may be invalid,
// and is never a kv.Resize.
func Command(t *rapid.T, tick, revision uint64) kv.Command {
	c := kv.Command{Seen: rapid.Uint64Range(tick-1, tick+1).Draw(t, "seen"), User: rapid.SampledFrom([]string{"", "ann", "bob"}).Draw(t, "user")}
	lease := rapid.Uint64Range(1, 4).Draw(t, "lease")
	switch rapid.SampledFrom([]string{"txn", "txn", "txn", "txn", "grant", "renew", "revoke", "compact", "pass"}).Draw(t, "command") {
	case "txn":
		c.Do = Txn(t, revision)
	case "grant":
		c.Do = kv.Grant{Lease: lease, TTL: rapid.Uint64Range(1, 3).Draw(t, "ttl")}
	case "renew":
		c.Do = kv.Renew{Lease: lease}
	case "revoke":
		c.Do = kv.Revoke{Lease: lease}
	case "compact":
		c.Do = kv.Compact{Revision: rapid.Uint64Range(0, revision+1).Draw(t, "revision")}
	case "pass":
		c.Do = kv.Pass{}
	}
	return c
}
