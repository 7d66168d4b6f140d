package transaction

import (
	"iter"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// This file handles a store that was in use. Values are unique, so what a key held at
// the start is what reads have found, and no transaction has written.

// decode decodes a reading. It tells the account if the store may have been in use, and
// if the answers say that it was, it treats the old values as initial ones.
func decode(a *account.Account, r account.Reading, o txn.Options) (*txn.History, error) {
	h, err := txn.Decode(r.History, o)
	if err != nil || !o.Init.IsNil() { // the user or the format has stated the initial value
		return h, err
	}
	old := oldValues(h)
	if len(old) == 0 {
		return h, nil
	}
	isFirst := true
	for t, read := range reads(h) {
		values := old[read.Key]
		if len(values) == 0 {
			continue
		}
		if isFirst {
			a.FoundOld(h.Source.At(t.Source), commonValue(h, old))
			isFirst = false
		}
		if !r.Answers.InUse() {
			break
		}
		if read.Version == values[len(values)-1] {
			read.Version = txn.Initial
		}
		if h.Model == txn.Lists {
			read.List = read.List[len(values):]
		}
	}
	return h, nil
}

// oldValues returns what each key held at the start: one value of a register, or the
// first elements of a list. It omits a key whose reads disagree about that, because
// they are a violation from any start.
func oldValues(h *txn.History) map[txn.Key][]txn.Version {
	if !slices.ContainsFunc(h.Versions, func(w txn.Written) bool { return w.Txn == txn.Nobody }) {
		return nil
	}
	isWritten := func(v txn.Version) bool { return v != txn.Initial && h.Versions[v].Txn != txn.Nobody }
	old := map[txn.Key][]txn.Version{}
	disagree := map[txn.Key]bool{}
	for _, read := range reads(h) {
		var found []txn.Version
		switch {
		case h.Model == txn.Lists:
			found = read.List
			if n := slices.IndexFunc(found, isWritten); n >= 0 {
				found = found[:n]
			}
		case isWritten(read.Version):
			continue
		case read.Version != txn.Initial:
			found = []txn.Version{read.Version}
		}
		if other, seen := old[read.Key]; seen && !slices.Equal(other, found) {
			disagree[read.Key] = true
		}
		old[read.Key] = found
	}
	for key := range disagree {
		delete(old, key)
	}
	return old
}

// commonValue returns the old value of registers if all have the same, and otherwise nil.
func commonValue(h *txn.History, old map[txn.Key][]txn.Version) history.Value {
	common := history.Nil
	for _, versions := range old {
		for _, v := range versions {
			value := h.Versions[v].Value
			if h.Model == txn.Lists || !common.IsNil() && value != common {
				return history.Nil
			}
			common = value
		}
	}
	return common
}

// reads iterates over the reads that have a result, with their transactions.
func reads(h *txn.History) iter.Seq2[*txn.Txn, *txn.Op] {
	return func(yield func(*txn.Txn, *txn.Op) bool) {
		for i := range h.Txns {
			t := &h.Txns[i]
			for k := range t.Ops {
				if t.Status == history.OK && t.Ops[k].Kind == txn.Read && !yield(t, &t.Ops[k]) {
					return
				}
			}
		}
	}
}
