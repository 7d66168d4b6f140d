package transaction

import (
	"errors"

	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// RepeatableReadName is DBCop's name for repeatable read. The model
// Transactions has the levels of DBCop, but Levels does not list this one,
// since it is not in their chain. Verdict.RepeatableRead decides it.
const RepeatableReadName = "repeatable-read"

var errRepeatableRead = errors.New("level repeatable-read of DBCop is read-committed with repeated reads of one version: " +
	"check read-committed, then call Verdict.RepeatableRead (for Adya's level, which is serializable without predicates, use --model rw-register)")

// dbcopNames maps names of levels in DBCop to the names used here.
var dbcopNames = map[string]string{"committed-read": "read-committed", "atomic-read": "read-atomic"}

// RepeatableRead decides whether the transactions have repeatable reads as
// defined by DBCop. They must satisfy the read committed of Biswas and Enea
// (monotonic atomic view with sessions). And a transaction that reads a key
// several times, without writing it in between, must find the same version each
// time. The outcome is Undecided if that of the level is.
func (v *Verdict) RepeatableRead() engine.Outcome {
	for i := range v.History.Txns {
		if t := &v.History.Txns[i]; t.Status == history.OK && !repeats(t) {
			return engine.Invalid
		}
	}
	for i := range v.Levels {
		if v.Levels[i].Level == (isolation.Level{Base: isolation.MonotonicAtomicView, Order: isolation.Session}) {
			return v.Levels[i].Outcome
		}
	}
	return engine.Undecided
}

// repeats reports whether a transaction always found the same version when it
// read a key several times without writing it in between.
func repeats(t *txn.Txn) bool {
	for i := range t.Ops {
		if t.Ops[i].Kind != txn.Read {
			continue
		}
		for k := i + 1; k < len(t.Ops); k++ {
			switch next := &t.Ops[k]; {
			case next.Key != t.Ops[i].Key:
				continue
			case next.Kind == txn.Read && next.Version != t.Ops[i].Version:
				return false
			}
			break // the next read is compared with the one after it
		}
	}
	return true
}
