//go:build proof

package kv

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/wire"
)

// This file has the assumed contracts besides that of the storage: those of the
// encodings, of nested transactions, and of the tree that holds the leases.

//proof:trusted (*State).decode it writes only `State.txn`, and rejects a `Grant` out of range and a second write to a key that a branch puts
//nolint:unparam // it takes proof.Modifies for a panic
func decodes(s *State, command string, w *watcher) {
	proof.ModifiesAll([]Op(nil), []Condition(nil))
	proof.Modifies(&s.txn)
	c, err := s.decode(command)
	m := w.commands(command)
	proof.Assert("the command has its meaning", w.isCommand(m, c, err))
	if m.kind == kindTxn {
		w.isTxn(m, s)
	}
}

// isCommand reports whether m is the meaning of a decoded command, apart from
// its transaction.
func (w *watcher) isCommand(m meaning, c Command, err error) bool {
	if err != nil {
		return m == meaning{}
	}
	if grant, ok := c.Do.(Grant); ok && (grant.TTL == 0 || grant.TTL > MaxTTL || grant.Lease > MaxLease) {
		return false
	}
	return m.isValid && m.request == w.requestOf(c)
}

func (w *watcher) requestOf(c Command) request {
	r := request{seen: c.Seen, user: c.User}
	switch a := c.Do.(type) {
	case *Txn:
		r.kind = kindTxn
	case Grant:
		r.kind = kindGrant
		r.isWatched = a.Lease == w.lease
		r.ttl = a.TTL
	case Renew:
		r.kind = kindRenew
		r.isWatched = a.Lease == w.lease
	case Revoke:
		r.kind = kindRevoke
		r.isWatched = a.Lease == w.lease
	case Compact:
		r.kind = kindCompact
		r.revision = a.Revision
	case Resize:
		r.kind = kindResize
		r.limits = a.Limits
	case Pass:
		r.kind = kindPass
	}
	return r
}

// isTxn says that m is the meaning of s.txn.
func (w *watcher) isTxn(m meaning, s *State) {
	proof.Assert("the transaction has the watched condition", m.conditions == len(s.txn.If) && m.condition == w.conditionOf(s.txn.If))
	w.isBranch(m.then, s.txn.Then)
	w.isBranch(m.otherwise, s.txn.Else)
}

func (w *watcher) conditionOf(all []Condition) Condition {
	if 0 <= w.position && w.position < len(all) {
		return all[w.position]
	}
	return Condition{}
}

func (w *watcher) isBranch(b branch, ops []Op) {
	proof.Assert("a nested branch has a transaction", b.isNested == hasNested(ops))
	if !b.isNested {
		w.isList(b, ops)
	}
}

func hasNested(ops []Op) bool {
	return slices.ContainsFunc(ops, func(o Op) bool { return o.Kind == KindTxn })
}

// isList says that b describes a list of operations without nested ones.
func (w *watcher) isList(b branch, ops []Op) {
	if b.at == -1 {
		proof.Assert("without a write, there is no effect", b.effect == effect{})
	} else {
		proof.Assert("the first write has the effect", 0 <= b.at && b.at < len(ops) && w.isWrittenBy(ops[b.at]) && effectOf(ops[b.at]) == b.effect)
	}
	proof.Each(0, len(ops), func(i int) {
		isRepeatedDeletion := i > b.at && b.effect.kind == KindDelete && ops[i].Kind == KindDelete
		proof.Assert("the operations have the first write of their branch, and then only repeated deletions",
			i == b.at || isRepeatedDeletion || !w.isWrittenBy(ops[i]))
	})
}

func (w *watcher) isWrittenBy(o Op) bool {
	return o.Kind == KindPut && o.Key == w.key || o.Kind == KindDelete && w.isIn(o.Span)
}

func effectOf(o Op) effect { return effect{kind: o.Kind, value: o.Value, lease: o.Lease, keep: o.Keep} }

// The verifier has no recursion, so it does not prove which operations nested
// transactions choose. The claims are about the list that flatten returns.
//
//proof:trusted (*State).flatten it only reads, and its result has no second write to a key that it puts
//nolint:unparam // it takes proof.Modifies for a panic
func flattens(s *State, ops []Op, w *watcher) {
	proof.Modifies(&w.flattened)
	flat := s.flatten(ops)
	w.isList(w.flattened, flat)
}

//proof:trusted (Answer).Encode it has no effects, and the response can be decoded
func encodes(a Answer, w *watcher) {
	text := a.Encode()
	proof.Assert("the response has the answer's head", w.answers(text) == headOf(a))
}

func headOf(a Answer) head {
	return head{outcome: a.Outcome, tick: a.Tick, revision: a.Revision}
}

//proof:trusted appendHead it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesHead(b []byte, a Answer, w *watcher) {
	proof.Assert("a head begins its buffer", len(b) == 0)
	proof.Modifies(b)
	appendHead(b, a)
	w.written = headOf(a)
}

//proof:trusted wire.AppendUint it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesNumber(b []byte, n int) {
	proof.Modifies(b)
	wire.AppendUint(b, n)
}

//proof:trusted appendPairs it writes only to its buffer
//nolint:unparam // it takes proof.Modifies for a panic
func encodesPairs(b []byte, pairs []*Pair, without Without) {
	proof.Modifies(b)
	appendPairs(b, pairs, without)
}

//proof:trusted (*State).response it writes only `State.out`, and its result begins with the last `appendHead`, since nothing in between shortens `State.out`
//nolint:unparam // it takes proof.Modifies for a panic
func responds(s *State, w *watcher) {
	proof.Modifies(&s.out)
	text := s.response()
	proof.Assert("the response has the written head", w.answers(text) == w.written)
}

// The tree of leases is assumed to be a map. The ghost state stands for its
// memory, which the code reaches only through these methods. So the contract of
// Get also assumes that Apply never assigns another tree to State.leases.

//proof:trusted (*kvindex.Tree).Get it has no effects, and returns the lease that `Set` has stored under an ID, since `Apply` never replaces the tree
func getsLease(t *kvindex.Tree[lease], k kvindex.Key, w *watcher) {
	l, found := t.Get(k)
	proof.Assert("the lease has the ID", !found || l.id == k.Lease)
	if k == (kvindex.Key{Lease: w.lease}) {
		proof.Assert("the lease is the listed one", found == w.isListed && (!found || l == w.listed))
	}
}

//proof:trusted (*State).dueLease it has no effects, and returns a lease of the tree whose last tick has begun, if there is one
func findsLease(s *State, w *watcher) {
	stored := w.stored.lease
	proof.Assert("no tick wraps around", s.tick <= maxTick && (stored.TTL == 0 || stored.Renewed <= s.tick && stored.TTL <= MaxTTL))
	l, found := s.dueLease()
	if !found {
		proof.Assert("no lease is due", !isDue(stored, s.tick))
	} else if l.id == w.lease {
		proof.Assert("the lease is due", isDue(stored, s.tick) && l == w.listed)
	}
}

//proof:trusted (*kvindex.Tree).Set it changes only the lease with that ID
func setsLease(t *kvindex.Tree[lease], l lease, w *watcher) {
	t.Set(l)
	if l.id == w.lease {
		w.listed = l
		w.isListed = true
	}
}

//proof:trusted (*kvindex.Tree).Delete it removes only the lease with that ID
func deletesLease(t *kvindex.Tree[lease], k kvindex.Key, w *watcher) {
	t.Delete(k)
	if k == (kvindex.Key{Lease: w.lease}) {
		w.isListed = false
	}
}

//proof:trusted (*kvindex.Tree).Len it has no effects
func countsLeases(t *kvindex.Tree[lease]) { t.Len() }

//proof:trusted kvindex.Spend it changes only a meter that tests read
func spends(steps uint64) { kvindex.Spend(steps) }

//proof:trusted strings.Clone it has no effects, and returns an equal string
func clones(text string) {
	clone := strings.Clone(text)
	proof.Assert("the clone is equal", clone == text)
}

//proof:trusted strings.Compare it has no effects, and returns 0 exactly for equal strings
func compares(a, b string, w *watcher) {
	order := strings.Compare(a, b)
	proof.Assert("the order is that of the strings", (order == 0) == (a == b) && (order < 0) == w.precedes(texts{a, b}))
}

//proof:trusted (time.Time).UnixMicro it has no effects
func readsTime(now time.Time) { _ = now.UnixMicro() }
