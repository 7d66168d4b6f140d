//go:build proof

package kv

import (
	"bytes"
	"io"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/kvindex"
	"github.com/tenet-go/tenet/internal/proof"
)

// ProofRun executes the steps of the proof as compiled code, on a real storage.
// So it checks the theorems, and the assumed contract of that storage. It needs
// a proof.Runtime. It is exported for the tests of kv/server's storage.
type ProofRun struct {
	watched *State
	w       *watcher
	// plain gets the same calls, and has no model around its storage. A model
	// collects the keys of a lease first, whereas plain detaches them while its
	// storage yields them.
	plain *State
}

// NewProofRun returns a run that follows a key and a lease. storage and plain
// must be empty, and plain must have a storage of the same kind.
func NewProofRun(storage Storage, plain *State, key string, lease uint64) *ProofRun {
	w := &watcher{key: key, lease: lease}
	w.commands = w.meaningOf
	w.answers = decodeHead
	w.contains = func(span Span) bool { return span.Contains(key) }
	w.define()
	r := &ProofRun{w: w, plain: plain}
	w.offsets = func(compacted uint64) uint64 { return r.watched.storage.(*model).indexedStorage.Position(compacted) }
	r.watched = stateStarts(&model{storage.(indexedStorage), w}, DefaultLimits, w)
	r.checkInvariant()
	return r
}

func (r *ProofRun) checkInvariant() {
	// In the proof, the contracts of the tree's methods do this.
	r.w.listed, r.w.isListed = r.watched.lease(r.w.lease)
	r.w.tree = r.w.stored.leases
	invariant(r.watched, r.w)
	findsLease(r.watched, r.w)
	getsLease(&r.watched.leases, kvindex.Key{Lease: r.w.lease}, r.w)
	countsLeases(&r.watched.leases, r.w)
}

// Apply applies a command, and follows its condition at a position.
func (r *ProofRun) Apply(command string, position int) {
	r.w.position = position
	r.decode(command)
	result := stateApplies(r.watched, 0, command, r.w)
	r.checkInvariant()
	want := r.plain.Apply(0, command)
	proof.Assert("a state without a model has the same response", result == want)
}

// decode evaluates the contracts of decode and flatten, on the plain state.
func (r *ProofRun) decode(command string) {
	m := r.w.commands(command)
	c, err := r.plain.decode(command)
	proof.Assert("the command has its meaning", r.w.isCommand(m, c, err))
	if m.kind != kindTxn {
		return
	}
	r.w.isTxn(m, r.plain)
	r.w.isDecoded(command, r.plain)
	// Conditions are tested after the expiry. Apply then finds the tick ended.
	r.plain.pass(c.Seen)
	outcome, ops := r.plain.choose(&r.plain.txn)
	changes := r.w.pass(r.w.expected, c.Seen).changes
	r.w.areDecoded(r.w.choose(command, outcome == Done, changes), ops)
	r.w.flattened = r.w.summarize(ops)
	r.w.isList(r.w.flattened, ops)
}

// Renumber renumbers the state.
func (r *ProofRun) Renumber(origin string, now time.Time) {
	r.w.restoredMicros = now.UnixMicro()
	stateRenumbers(r.watched, origin, now, r.w)
	readsTime(now, r.w)
	r.checkInvariant()
	r.plain.Renumber(origin, now)
}

// SetRules sets the rules.
func (r *ProofRun) SetRules(rules Rules) {
	stateSetsRules(r.watched, rules, r.w)
	r.checkInvariant()
	r.plain.SetRules(rules)
}

// Restore replaces the state with its own snapshot. The ghost state stays, so
// later steps fail unless the restored state is the saved one.
func (r *ProofRun) Restore() error {
	var image bytes.Buffer
	saved := r.watched.Snapshot()
	if _, err := saved.WriteTo(&image); err != nil {
		return err
	}
	if err := saved.(io.Closer).Close(); err != nil {
		return err
	}
	if err := r.watched.Restore(&image); err != nil {
		return err
	}
	r.watched.storage = &model{r.watched.storage.(indexedStorage), r.w}
	r.w.stored.tallied = r.watched.lastTally.revision // a snapshot has no cache
	r.checkInvariant()
	return nil
}

func (w *watcher) meaningOf(command string) meaning {
	c, err := DecodeCommand(command)
	if err != nil {
		return meaning{}
	}
	m := meaning{request: w.requests(command)}
	m.isWatched = m.names(w.lease)
	if t, ok := c.Do.(*Txn); ok {
		m.condition = w.conditionOf(t.If)
		m.then = w.summarize(t.Then)
		m.otherwise = w.summarize(t.Else)
	}
	return m
}

func (w *watcher) summarize(ops []Op) branch {
	b := branch{isNested: hasNested(ops), at: slices.IndexFunc(ops, w.isWrittenBy)}
	if b.at >= 0 {
		b.effect = effectOf(ops[b.at])
	}
	return b
}

func decodeHead(response string) head {
	a, _ := DecodeAnswer(response) // a wrong one has no revision, which fails a claim
	return headOf(a)
}
