//go:build proof

package kv

//lint:file-ignore SA4006 only the verifier executes a contract beyond proof.Modifies

import (
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/kvsnapshot"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/wire"
)

// This file has the assumed contracts besides that of the storage: those of the
// encodings, of nested transactions, and of the tree that holds the leases.

//proof:trusted (*State).decode it writes only `State.txn`, depends only on the command, and rejects a `Grant` out of range and a second write to a key that a branch puts
//nolint:unparam // it takes proof.Modifies for a panic
func decodes(s *State, command string, w *watcher) {
	proof.ModifiesAll([]Op(nil), []Condition(nil))
	proof.Modifies(&s.txn)
	c, err := s.decode(command)
	m := w.commands(command)
	proof.Assert("the command has its meaning", w.isCommand(m, c, err))
	proof.Assert("the command is that of the reference", m.request == w.requests(command))
	if m.kind == kindTxn {
		w.isTxn(m, s)
		w.isDecoded(command, s)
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
	return m.request == requestOf(c, m.conditions) && m.isWatched == m.names(w.lease)
}

func (r request) names(lease uint64) bool {
	return r.lease == lease && (r.kind == kindGrant || r.kind == kindRenew || r.kind == kindRevoke)
}

func requestOf(c Command, conditions int) request {
	r := request{isValid: true, seen: c.Seen, user: c.User}
	switch a := c.Do.(type) {
	case *Txn:
		r.kind = kindTxn
		r.conditions = conditions
	case Grant:
		r.kind = kindGrant
		r.lease = a.Lease
		r.ttl = a.TTL
	case Renew:
		r.kind = kindRenew
		r.lease = a.Lease
	case Revoke:
		r.kind = kindRevoke
		r.lease = a.Lease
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

// isDecoded says that s.txn is the transaction that the reference finds in a command.
func (w *watcher) isDecoded(command string, s *State) {
	w.areConditions(command, s.txn.If)
	w.isDecodedBranch(list{command: command, isThen: true}, s.txn.Then)
	w.isDecodedBranch(list{command: command}, s.txn.Else)
}

func (w *watcher) isDecodedBranch(l list, ops []Op) {
	w.areDecoded(l, ops)
	proof.Assert("the list is nested if it has a transaction", w.lists(l).isNested == hasNested(ops))
}

func hasPastRead(ops []Op) bool {
	return slices.ContainsFunc(ops, func(o Op) bool { return o.Kind == KindGet && o.Revision != 0 })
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
//proof:trusted (*State).flatten it only reads, and its result depends only on the branch and the keys, and has no second write to a key that it puts
//nolint:unparam // it takes proof.Modifies for a panic
func flattens(s *State, ops []Op, command string, outcome Outcome, w *watcher) {
	isThen := outcome == Done
	w.areOperations(list{command: command, isThen: isThen}, ops, 0, 0)
	proof.Modifies(&w.flattened)
	flat := s.flatten(ops)
	w.isList(w.flattened, flat)
	w.areDecoded(list{command, isThen, true, w.stored.changes}, flat)
}

//proof:trusted (Answer).Encode it has no effects, and the response depends only on the answer, and can be decoded
func encodes(a Answer, w *watcher) {
	text := a.Encode()
	proof.Assert("the response has the answer's head", w.answers(text) == headOf(a))
	proof.Assert("the response is that of the reference", len(a.Results) > 0 || text == w.responses(statusOf(a)))
}

func statusOf(a Answer) status { return status{headOf(a), a.Compacted} }

func headOf(a Answer) head {
	return head{outcome: a.Outcome, tick: a.Tick, revision: a.Revision}
}

//proof:trusted appendHead it only appends to its buffer, and what it appends depends only on the head
//nolint:unparam // it takes proof.Modifies for a panic
func encodesHead(b []byte, a Answer, w *watcher) {
	proof.Assert("a head begins its buffer", len(b) == 0)
	proof.Modifies(b)
	longer := appendHead(b, a)
	w.written = headOf(a)
	w.hasEncoded(longer, w.heads(statusOf(a)))
}

// The verifier does not relate bytes to strings. The lengths show that no other
// code appends to the buffer or shortens it.
func (w *watcher) hasEncoded(b []byte, text string) {
	w.text = text
	w.isBuffer(b)
}

func (w *watcher) isBuffer(b []byte) {
	proof.Assert("only the encoders append to the response", len(b) == len(w.text))
}

//proof:trusted wire.AppendUint it only appends to its buffer, and what it appends depends only on the number
//nolint:unparam // it takes proof.Modifies for a panic
func encodesNumber(b []byte, n int, w *watcher) {
	w.isBuffer(b)
	proof.Modifies(b)
	longer := wire.AppendUint(b, n)
	w.hasEncoded(longer, w.withNumber(numberAfter{w.text, n}))
}

//proof:trusted appendPairs it only appends to its buffer, and what it appends depends only on the pairs, without the values that it omits
func encodesPairs(b []byte, pairs []*Pair, without Without, returned selection, w *watcher) {
	w.isBuffer(b)
	w.arePairs(returned, pairs, without == WithoutNothing)
	proof.Modifies(b)
	longer := appendPairs(b, pairs, without)
	w.hasEncoded(longer, w.withPairs(pairsAfter{w.text, returned, len(pairs), without}))
}

//proof:trusted (*State).response it writes only `State.out`, and returns what was appended since the last `appendHead`, since no code overwrites that
func responds(s *State, w *watcher) {
	w.isBuffer(s.out)
	proof.Modifies(&s.out)
	text := s.response()
	proof.Assert("the response has the written head", w.answers(text) == w.written && text == w.text)
}

// The tree of leases is assumed to be a map. The ghost state stands for its
// memory, which the code reaches only through these methods. So the contract of
// Get also assumes that Apply never assigns another tree to State.leases.

//proof:trusted (*kvindex.Tree).Get it has no effects, and returns the lease that `Set` has stored under an ID, since `Apply` never replaces the tree
func getsLease(t *kvindex.Tree[lease], k kvindex.Key, w *watcher) {
	l, found := t.Get(k)
	proof.Assert("the lease has the ID", !found || l.id == k.Lease)
	if k.Text == "" {
		proof.Assert("the lease is that of the reference", isLease(l, found, w.leaseByID(leaseQuery{w.tree, k.Lease})))
	}
	if k == (kvindex.Key{Lease: w.lease}) {
		proof.Assert("the lease is the listed one", found == w.isListed && (!found || l == w.listed))
	}
}

func isLease(l lease, found bool, want lease) bool {
	return found == (want.ttl != 0) && (!found || l == want)
}

//proof:trusted (*State).dueLease it has no effects, and returns the first lease of the tree whose last tick has begun, if there is one
func findsLease(s *State, w *watcher) {
	stored := w.stored.lease
	proof.Assert("no tick wraps around", s.tick <= maxTick && (stored.TTL == 0 || stored.Renewed <= s.tick && stored.TTL <= MaxTTL))
	l, found := s.dueLease()
	proof.Assert("the due lease is that of the reference", isLease(l, found, w.firstDue(leaseQuery{w.tree, s.tick})))
	if !found {
		proof.Assert("no lease is due", !isDue(stored, s.tick))
	} else if l.id == w.lease {
		proof.Assert("the lease is due", isDue(stored, s.tick) && l == w.listed)
	}
}

//proof:trusted (*kvindex.Tree).Set it changes only the lease with that ID
func setsLease(t *kvindex.Tree[lease], l lease, w *watcher) {
	proof.Assert("a lease has a TTL", l.ttl != 0)
	t.Set(l)
	w.tree = w.withLease(leaseWrite{w.tree, kvsnapshot.Lease{ID: l.id, TTL: l.ttl, Renewed: l.renewed, User: l.user}})
	if l.id == w.lease {
		w.listed = l
		w.isListed = true
	}
}

//proof:trusted (*kvindex.Tree).Delete it removes only the lease with that ID
func deletesLease(t *kvindex.Tree[lease], k kvindex.Key, w *watcher) {
	proof.Assert("the key is that of a lease", k.Text == "")
	t.Delete(k)
	w.tree = w.withLease(leaseWrite{w.tree, kvsnapshot.Lease{ID: k.Lease}})
	if k == (kvindex.Key{Lease: w.lease}) {
		w.isListed = false
	}
}

//proof:trusted (*kvindex.Tree).Len it has no effects, and returns the number of leases
func countsLeases(t *kvindex.Tree[lease], w *watcher) {
	n := t.Len()
	proof.Assert("the number of leases is that of the reference", n == w.leaseCounts(w.tree))
}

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

//proof:trusted (time.Time).UnixMicro it has no effects, and its result depends only on the time
func readsTime(now time.Time, w *watcher) {
	micros := now.UnixMicro()
	isOfRestore := now == w.restoredAt //nolint:staticcheck // the very same value is meant
	proof.Assert("the time is that of the restore", !isOfRestore || micros == w.restoredMicros)
}
