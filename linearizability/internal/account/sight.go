package account

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// LeastFailedWrites is how many writes must fail before a history without a successful
// one is undecided. A single one may be a test that a failure has no effect.
const LeastFailedWrites = 2

// sightEvidence says whether a history shows anything of its object. Writes alone
// fit every system, and so do reads of an object that nothing has changed.
type sightEvidence struct {
	read, readValue, wrote    bool // successfully
	failedReads, failedWrites int
	// A read of 0 or false shows a value only if a write may have stored it.
	readZero, mayHaveWrittenZero bool
}

func (a *Account) observeSight(op *history.Operation) {
	s := &a.sight
	if s.read && (s.wrote || s.readValue) || a.builtIn == "" || a.builtIn == "etcd" {
		return
	}
	op = a.withOutcome(op)
	reads, writes := a.kindOf(op)
	if op.Status == history.OK {
		s.read = s.read || reads
		s.wrote = s.wrote || writes
		s.readValue = s.readValue || reads && a.readsValue(op)
		s.readZero = s.readZero || reads && a.readsNewZero(op)
		return
	}
	if !HasEnded(op) {
		return
	}
	if reads {
		s.failedReads++
	}
	if writes && a.isFailedWrite(op, reads) {
		s.failedWrites++
		s.mayHaveWrittenZero = s.mayHaveWrittenZero || a.mayWriteZero(op)
	}
}

// isFailedWrite reports whether a write that has ended without success shows a fault
// of the system. A write that also reads is conditional, and a healthy system refuses
// those too.
func (a *Account) isFailedWrite(op *history.Operation, reads bool) bool {
	switch a.builtIn {
	case "multi-register": // its transactions read without a condition
		return true
	case "cas-register", "kv":
		return !reads || op.Status == history.Info
	}
	// Timeouts do not count either: a refused acquire shows that one has taken the lock.
	return !reads
}

// kindOf reports whether op would tell something about the state if it succeeded,
// and whether it could change the state.
func (a *Account) kindOf(op *history.Operation) (reads, writes bool) {
	if a.builtIn == "multi-register" {
		return a.kindOfTransaction(op)
	}
	done := *op
	done.Status = history.OK
	action := a.action(&done)
	switch {
	case action.Op == model.RemoveEmpty: // it is not ReadOnly in an unordered queue
		return true, false
	case action.Op == model.Write, action.Op == model.Append:
		return false, true
	case action.Op == model.Insert, action.Op == model.Remove && a.builtIn == "set":
		return !action.B.IsNil(), true // a set may report whether it changed
	case a.builtIn == "counter" && a.isAddition(&done):
		return a.returnsSum(op), action.Op != model.Skip
	case action.Op == model.Other && a.builtIn == "kv":
		// A refused put is ReadOnly, but a read with a version is not.
		writes = !action.ReadOnly && a.triesToWrite(op)
		return action.A.IsNil(), writes // only an append has an argument in A
	}
	return true, action.Op != model.Skip && !action.ReadOnly
}

// kindOfTransaction is kindOf for multi-register.
func (a *Account) kindOfTransaction(op *history.Operation) (reads, writes bool) {
	reads = isRead(op.F) || HasRead(op.Input)
	return reads, a.triesToWrite(op)
}

// triesToWrite reports whether op asks for a change, whatever its result is.
func (a *Account) triesToWrite(op *history.Operation) bool {
	// Of a call with an unknown outcome, the model keeps the writes and nothing else.
	open := *op
	open.Status = history.Info
	return a.action(&open).Op != model.Skip
}

// isAddition reports whether a successful operation of a counter is an addition.
// That includes an addition of 0, which the model skips.
func (a *Account) isAddition(op *history.Operation) bool {
	action, err := model.Decode(a.subject.Model, op)
	return err == nil && action.Op != model.Read
}

// returnsSum reports whether the result of an addition is a value of the counter.
func (a *Account) returnsSum(op *history.Operation) bool {
	return a.checksSums() && op.Status == history.OK && op.Output.Kind() == history.KindInt
}

// readsValue reports whether a successful read has seen something that a new
// object does not have.
func (a *Account) readsValue(op *history.Operation) bool {
	action := a.action(op)
	fitsGiven := fitsInit(a.subject.Model, op.Key, action)
	fitsDefault := fitsInit(a.defaults, op.Key, action)
	switch {
	case fitsGiven != fitsDefault: // the cases below assume the default initial state
		return !fitsGiven
	case a.builtIn == "multi-register":
		return ReadsRegister(op.Output)
	case action.Op == model.Read && action.A.IsNil(): // the result may still have a version
		return false
	case action.Op == model.CASFailed: // it saw some other value than A
		return isBlank(action.A)
	}
	return !isBlank(op.Output) && !isZero(op.Output)
}

// readsNewZero reports whether op returned 0 or false, and the initial state would not.
func (a *Account) readsNewZero(op *history.Operation) bool {
	return isZero(op.Output) && !fitsInit(a.subject.Model, op.Key, a.action(op))
}

// fitsInit reports whether the initial state of a key explains the result of an action.
func fitsInit(m model.Model, key history.Value, action model.Action) bool {
	if action.Op == model.Skip {
		return true
	}
	_, fits := model.OfKey(m, key).Init().Step(action)
	return fits
}

// ReadsRegister reports whether a read of several registers has a value. Its result is a
// map or a transaction, and both also name the registers that have none.
func ReadsRegister(result history.Value) bool {
	if result.Kind() == history.KindMap {
		return slices.ContainsFunc(result.Entries(), func(e history.Entry) bool { return !e.Value.IsNil() })
	}
	return slices.ContainsFunc(result.Elems(), func(statement history.Value) bool {
		parts := statement.Elems()
		return len(parts) == 3 && !parts[2].IsNil()
	})
}

// mayWriteZero reports whether op has an unknown outcome, and would store 0 or false.
func (a *Account) mayWriteZero(op *history.Operation) bool {
	if op.Status != history.Info {
		return false
	}
	switch action := a.action(op); action.Op {
	case model.Write:
		return isZero(action.A)
	case model.CAS:
		return isZero(action.B)
	}
	return false
}

// isZero reports whether v is a value that some systems return for a new object.
func isZero(v history.Value) bool { return v == history.Int(0) || v == history.Bool(false) }

// Unobserved returns why a valid history is no evidence, or "".
//
// The calls of a lock do not count as failed writes. With etcd or a model of
// the user's, only a history without any successful operation is undecided.
//
// Package workload has its own form of this rule. A check with reads is
// undecided if none succeeded, except for a jepsen-counter that no client tried
// to read. Every read of bank counts as returning a value.
func (a *Account) Unobserved() string {
	s := a.sight
	changed := s.wrote || s.readValue || s.readZero && s.mayHaveWrittenZero
	switch {
	case !s.read && s.failedReads > 0:
		return NothingSucceeded("read")
	case !changed && s.failedWrites >= LeastFailedWrites:
		return NothingSucceeded("write")
	}
	return ""
}

// HasEnded reports whether the history has the completion of op. A call that was
// still running when the history ended has not failed.
func HasEnded(op *history.Operation) bool {
	return op.Status != history.Info || op.ReturnLine > 0 || op.ReturnTime > 0
}

// HasRead reports whether v is a transaction with a read.
func HasRead(v history.Value) bool {
	return slices.ContainsFunc(v.Elems(), func(micro history.Value) bool {
		if micro.Kind() != history.KindList || micro.Len() == 0 {
			return false
		}
		name, _ := micro.Elems()[0].Text()
		return isRead(name)
	})
}

// isRead reports whether name is a name of the read in a transaction. Like the
// models, it ignores the case and a leading colon.
func isRead(name string) bool {
	name = strings.ToLower(strings.TrimPrefix(name, ":"))
	return name == "r" || name == "read" || name == "get"
}
