package explain

import (
	"context"
	"slices"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file proves that one transaction precedes another in every linearization.
// Values may repeat, so a read does not name its write. The main rule needs no
// such name: if B leaves a key at one value and A finds another, then A precedes
// B, unless a third transaction can write A's value between them.

const (
	// proofDepth is how often a proof may use the order of two other transactions.
	proofDepth = 3
	// proofSteps limits the work of all proofs, to about a tenth of a second.
	proofSteps = 5_000_000
	// loadBatch is the number of operations between two checks of the context.
	loadBatch = 1 << 14
)

// transaction is an operation that reads and writes keys.
type transaction struct {
	op        int32 // of the problem
	call, ret int32
	// reads has the values that it found, and writes those that it left.
	reads, writes []history.Entry
}

func (t *transaction) committed() bool { return t.ret != engine.Never }

// prover answers questions about the transactions of a problem. An answer of true
// is certain, and false means that it found no proof.
type prover struct {
	p   *engine.Problem
	all []transaction
	// isInitial reports whether a key may start with a value.
	isInitial func(history.Entry) bool
	ofKey     map[history.Value][]*transaction // the writers of each key
	ofValue   map[history.Entry][]*transaction // the writers of each value
	// blind are the additions to a counter that have no result. Each may have written
	// any value.
	blind []*transaction
	steps int
}

// newProver returns nil if the model has no transactions, or if ctx has ended while
// a long history was loaded. The additions of a counter count as transactions if
// they return its value.
func newProver(ctx context.Context, p *engine.Problem) *prover {
	r := &prover{p: p, ofKey: map[history.Value][]*transaction{}, ofValue: map[history.Entry][]*transaction{}}
	var accesses func(model.Action) (reads, writes []history.Entry)
	isCounter := false
	switch m := p.Model.(type) {
	case model.Transactor:
		accesses = m.Accesses
		r.isInitial = func(e history.Entry) bool { return m.InitOf(e.Key) == e.Value }
	case counter:
		isCounter = true
		accesses = func(a model.Action) (reads, writes []history.Entry) { return counterAccesses(m, a) }
		r.isInitial = func(e history.Entry) bool {
			_, isPossible := p.Model.Init().Step(model.Action{Op: model.Read, Known: true, ReadOnly: true, A: e.Value})
			return isPossible
		}
	default:
		return nil
	}

	r.all = make([]transaction, p.Len())
	for i := range int32(p.Len()) {
		if (i+1)%loadBatch == 0 && ctx.Err() != nil {
			return nil
		}
		t, a := &r.all[i], p.Action(i)
		*t = transaction{op: i, call: p.Call[i], ret: p.Return[i]}
		t.reads, t.writes = accesses(*a)
		if isCounter && a.Op == model.Other && t.writes == nil {
			r.blind = append(r.blind, t)
		}
		for _, w := range t.writes {
			r.ofKey[w.Key] = append(r.ofKey[w.Key], t)
			r.ofValue[w] = append(r.ofValue[w], t)
		}
	}
	return r
}

// counter is the model of a counter whose additions return its value.
type counter interface {
	// Observed returns the values before and after an action, if it shows them.
	Observed(a model.Action) (from, to int64, ok bool)
}

// counterAccesses is model.Transactor.Accesses for a counter, whose only key is Nil.
func counterAccesses(m counter, a model.Action) (reads, writes []history.Entry) {
	from, to, ok := m.Observed(a)
	if !ok {
		return nil, nil
	}
	reads = []history.Entry{{Value: history.Int(from)}}
	if from == to {
		return reads, nil
	}
	return reads, []history.Entry{{Value: history.Int(to)}}
}

// spent counts n steps, and reports whether the proofs must stop.
func (r *prover) spent(n int) bool {
	r.steps += n
	return r.steps > proofSteps
}

func (r *prover) lookUp(entries []history.Entry, key history.Value) (history.Value, bool) {
	r.steps += len(entries)
	i := slices.IndexFunc(entries, func(e history.Entry) bool { return e.Key == key })
	if i < 0 {
		return history.Nil, false
	}
	return entries[i].Value, true
}

// leaves returns the value that a key has right after t, if t shows it.
func (r *prover) leaves(t *transaction, key history.Value) (history.Value, bool) {
	if value, wrote := r.lookUp(t.writes, key); wrote {
		return value, true
	}
	return r.lookUp(t.reads, key)
}

// precedes reports whether a comes before b, if both take effect.
func (r *prover) precedes(a, b *transaction, depth int) bool {
	if a.ret < b.call {
		return true
	}
	if depth == 0 || b.ret < a.call {
		return false
	}
	return slices.ContainsFunc(a.reads, func(read history.Entry) bool { return r.readsBefore(a, read, b, depth) }) ||
		slices.ContainsFunc(b.reads, func(read history.Entry) bool { return r.readsFrom(b, read, a) })
}

// readsBefore reports whether a read puts its transaction before another one: that
// leaves another value, and nothing can restore the value between the two.
func (r *prover) readsBefore(reader *transaction, read history.Entry, other *transaction, depth int) bool {
	if r.spent(1) {
		return false
	}
	if left, shown := r.leaves(other, read.Key); !shown || left == read.Value {
		return false
	}
	mayRestore := func(w *transaction) bool {
		if r.spent(1) {
			return true
		}
		// Real time is tested first, since it is cheap.
		if w == reader || w == other || w.ret < other.call || reader.ret < w.call {
			return false
		}
		return !r.precedes(w, other, depth-1) && !r.precedes(reader, w, depth-1)
	}
	return !slices.ContainsFunc(r.ofValue[read], mayRestore) && !slices.ContainsFunc(r.blind, mayRestore)
}

// readsFrom reports whether a read can only have seen the write of one transaction.
func (r *prover) readsFrom(reader *transaction, read history.Entry, writer *transaction) bool {
	if r.spent(len(writer.writes)) || !slices.Contains(writer.writes, read) || r.spent(len(r.ofKey[read.Key])+len(r.blind)) {
		return false
	}
	// What had returned before this moment was overwritten before the reader began.
	horizon := int32(-1)
	for _, w := range r.ofKey[read.Key] {
		if w.ret < reader.call {
			horizon = max(horizon, w.call)
		}
	}
	if horizon < 0 && r.isInitial(read) {
		return false
	}
	isRival := func(w *transaction) bool {
		return w != writer && w != reader && w.ret > horizon && w.call < reader.ret
	}
	return !slices.ContainsFunc(r.ofValue[read], isRival) && !slices.ContainsFunc(r.blind, isRival)
}

// misses reports whether a read returned a value that is older than the write of
// another transaction, and so precedes that.
func (r *prover) misses(reader *transaction, read history.Entry, writer *transaction) bool {
	if _, wrote := r.lookUp(writer.writes, read.Key); !wrote {
		return false
	}
	// A value that never was in the key is not old, but corrupt.
	isOld := r.isInitial(read) || r.wasThereBefore(read, writer)
	return isOld && r.readsBefore(reader, read, writer, proofDepth)
}

// wasThereBefore reports whether an operation shows a value in its key before t.
func (r *prover) wasThereBefore(e history.Entry, t *transaction) bool {
	if r.spent(len(t.reads) + len(r.ofValue[e])) {
		return false
	}
	return slices.Contains(t.reads, e) || slices.ContainsFunc(r.ofValue[e], func(w *transaction) bool { return w.ret < t.call })
}

// sees reports whether a read returned the write of another transaction, and so
// follows that.
func (r *prover) sees(reader *transaction, read history.Entry, writer *transaction) bool {
	if r.spent(len(writer.writes)) || !slices.Contains(writer.writes, read) {
		return false
	}
	if found, shown := r.lookUp(writer.reads, read.Key); shown && r.readsBefore(writer, history.Entry{Key: read.Key, Value: found}, reader, proofDepth) {
		return true
	}
	return r.readsFrom(reader, read, writer)
}
