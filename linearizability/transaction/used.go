package transaction

import (
	"iter"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// This file handles a store that was in use. What a key held at the start is what reads
// have found, and no transaction has written.
//
// An earlier run may also have left values that the history writes. That would excuse
// most anomalies of new keys, so it needs a sign: some value is read before its write
// begins, or is in a list twice.

// decode decodes a reading. It tells the account if the store may have been in use, and
// if the answers say that it was, it treats the old values as initial ones.
func decode(a *account.Account, r account.Reading, o txn.Options) (*txn.History, error) {
	h, err := txn.Decode(r.History, o)
	if err != nil || !o.Init.IsNil() { // the user or the format has stated the initial value
		return h, err
	}
	mayRepeat := a.MayRepeat() && h.Timed()
	if !mayRepeat && !slices.ContainsFunc(h.Versions, func(w txn.Written) bool { return w.Txn == txn.Nobody }) {
		return h, nil
	}
	s := &start{History: h, keys: keysOf(h)}
	s.repeats = mayRepeat && slices.ContainsFunc(s.keys, s.showsRerun)
	for i := range s.keys {
		s.findOld(&s.keys[i])
	}
	first := slices.IndexFunc(s.keys, func(k key) bool { return len(k.old) > 0 })
	if first < 0 {
		return h, nil
	}
	old := account.Old{Read: h.Source.At(h.Txns[s.keys[first].reads[0].txn].Source), Common: s.commonValue(), Repeats: s.repeats}
	a.FoundOld(old)
	if r.Answers.InUse() || old.IsBlank() && a.MayStartBlank() {
		s.apply(a)
	}
	return h, nil
}

// start is the initial state of a store.
type start struct {
	*txn.History
	keys []key
	// repeats is true if the store may have held values that the history writes.
	repeats bool
}

// key is what the history shows about the initial state of one key.
type key struct {
	reads []read
	// overwritten is the earliest return of a successful write.
	overwritten int64
	// old is one value of a register, or the first elements of a list. It is empty if
	// the reads disagree about that, because they are a violation from any start.
	old []txn.Version
	// isUnclear is true if early reads may have returned an old or a new value.
	isUnclear bool
}

// read is a read that has a result. It is operation at of a transaction.
type read struct {
	*txn.Op
	txn, at int32
}

// keysOf returns the reads and the first write of each key.
func keysOf(h *txn.History) []key {
	keys := make([]key, len(h.Keys))
	for i := range keys {
		keys[i].overwritten = history.Never
	}
	for op := range successfulOps(h) {
		k := &keys[op.Key]
		if op.Kind == txn.Read {
			k.reads = append(k.reads, op)
		} else {
			k.overwritten = min(k.overwritten, h.Txns[op.txn].Return)
		}
	}
	return keys
}

// successfulOps iterates over the operations of the transactions that returned ok.
func successfulOps(h *txn.History) iter.Seq[read] {
	return func(yield func(read) bool) {
		for i := range h.Txns {
			t := &h.Txns[i]
			for k := range t.Ops {
				if t.Status == history.OK && !yield(read{&t.Ops[k], int32(i), int32(k)}) {
					return
				}
			}
		}
	}
}

func (s *start) isWritten(v txn.Version) bool {
	return v != txn.Initial && s.Versions[v].Txn != txn.Nobody
}

// precedesWrite reports whether r had its result before the write of v began.
func (s *start) precedesWrite(r read, v txn.Version) bool {
	if !s.isWritten(v) {
		return false
	}
	w := s.Versions[v]
	return s.Before(r.txn, w.Txn) || r.txn == w.Txn && r.at < w.Op
}

// showsRerun reports whether k has held a value that the history writes too.
func (s *start) showsRerun(k key) bool {
	if s.Model == txn.Lists {
		return s.lastRepeated(k) >= 0
	}
	return slices.ContainsFunc(k.reads, func(r read) bool { return s.precedesWrite(r, r.Version) })
}

func (s *start) findOld(k *key) {
	switch {
	case len(k.reads) == 0:
	case s.Model == txn.Lists:
		s.findOldElements(k)
	default:
		s.findOldValue(k)
	}
}

// commonValue returns the old value of registers if all have the same, and otherwise nil.
// It is also nil if values repeat, since an initial value must not be written.
func (s *start) commonValue() history.Value {
	if s.Model == txn.Lists || s.repeats {
		return history.Nil
	}
	common := history.Nil
	for _, k := range s.keys {
		for _, v := range k.old {
			value := s.Versions[v].Value
			if !common.IsNil() && value != common {
				return history.Nil
			}
			common = value
		}
	}
	return common
}

// apply turns the reads of old values into reads of the initial version.
func (s *start) apply(a *account.Account) {
	unclear := map[*txn.Op]bool{}
	for _, k := range s.keys {
		for _, r := range k.reads {
			switch {
			case k.isUnclear && (s.Model == txn.Lists || s.isUnclear(k, r)):
				unclear[r.Op] = true
			case len(k.old) == 0:
			case s.Model == txn.Lists:
				if r.List = r.List[len(k.old):]; len(r.List) == 0 {
					r.Version = txn.Initial
				}
			case r.Version == k.old[0] && s.cannotBeNew(r):
				r.Version = txn.Initial
			}
		}
	}
	if len(unclear) > 0 {
		a.Assume(0, "if the store was in use, the check omits first reads that may have returned an old value or an equal new one")
		s.omit(unclear)
	}
	if s.repeats {
		s.recommit()
	}
}

// omit removes reads from their transactions.
func (s *start) omit(reads map[*txn.Op]bool) {
	for i := range s.Txns {
		t := &s.Txns[i]
		kept := 0
		for k := range t.Ops {
			op := t.Ops[k]
			if reads[&t.Ops[k]] {
				continue
			}
			if op.Kind != txn.Read && s.isWritten(op.Version) && s.Versions[op.Version].Txn == int32(i) {
				s.Versions[op.Version].Op = int32(kept)
			}
			t.Ops[kept] = op
			kept++
		}
		t.Ops = t.Ops[:kept]
	}
}

// recommit decides again which transactions of unknown outcome took effect. A read of
// an old value does not show that the write of an equal one did.
func (s *start) recommit() {
	for i := range s.Txns {
		s.Txns[i].Committed = s.Txns[i].Status == history.OK
	}
	observe := func(v txn.Version) {
		if s.isWritten(v) {
			writer := &s.Txns[s.Versions[v].Txn]
			writer.Committed = writer.Status != history.Fail
		}
	}
	for op := range successfulOps(s.History) {
		if op.Kind != txn.Read {
			continue
		}
		observe(op.Version)
		for _, v := range op.List {
			observe(v)
		}
	}
}
