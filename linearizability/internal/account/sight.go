package account

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// sightEvidence says whether a history shows anything of its object. Writes alone
// fit every system, and so do reads of an object that nothing has changed.
type sightEvidence struct {
	read, readValue, wrote    bool // successfully
	failedReads, failedWrites int
}

func (a *Account) observeSight(op *history.Operation) {
	s := &a.sight
	if s.read && (s.wrote || s.readValue) || a.builtIn == "" || a.builtIn == "etcd" {
		return
	}
	reads, writes := a.kindOf(op)
	switch {
	case op.Status == history.OK, a.maySucceed(op):
		s.read, s.wrote = s.read || reads, s.wrote || writes
		s.readValue = s.readValue || reads && showsValue(op.Output)
	case !HasEnded(op):
	case reads:
		s.failedReads++
	case writes:
		s.failedWrites++
	}
}

// kindOf reports whether op would tell something about the state if it succeeded,
// and whether it could change the state.
func (a *Account) kindOf(op *history.Operation) (reads, writes bool) {
	done := *op
	done.Status = history.OK
	action := a.action(&done)
	switch {
	case a.builtIn == "multi-register":
		return op.F == "read" || action.ReadOnly || HasRead(op.Input), !action.ReadOnly
	case action.Op == model.Write, action.Op == model.Append:
		return false, true
	case action.Op == model.Insert, action.Op == model.Remove && a.builtIn == "set":
		return !action.B.IsNil(), true // a set may report whether it changed
	case a.builtIn == "counter" && a.isAddition(&done):
		return a.returnsSum(op), action.Op != model.Skip
	case action.Op == model.Other && a.builtIn == "kv":
		return action.A.IsNil(), true // only an append has an argument in A
	}
	return true, action.Op != model.Skip && !action.ReadOnly
}

// isAddition reports whether a successful operation of a counter is an addition.
// That includes an addition of 0, which the model skips.
func (a *Account) isAddition(op *history.Operation) bool {
	action, err := a.subject.Model.Decode(op)
	return err == nil && action.Op != model.Read
}

// returnsSum reports whether the result of an addition is a value of the counter.
func (a *Account) returnsSum(op *history.Operation) bool {
	if op.Status != history.OK || op.Output.Kind() != history.KindInt {
		return false
	}
	if chosen, _ := a.chosen.Answer(topics[addResults]); chosen != "" {
		return chosen != "ignored"
	}
	// Jepsen repeats the argument as the result.
	return op.Output != op.Input || op.Hint == history.HintResult
}

// maySucceed reports whether op succeeded in a reading that is still open. If
// that reading has another outcome, Compare has said so.
func (a *Account) maySucceed(op *history.Operation) bool {
	for _, h := range []struct {
		hint   history.Hint
		topic  topic
		answer string
	}{{history.HintAbsent, notFound, "absent"}, {history.HintRefused, refusals, "false"}, {history.HintAnswered, errorTexts, "ok"}} {
		if op.Hint == h.hint {
			chosen, settled := a.chosen.Answer(topics[h.topic])
			return chosen == h.answer || !settled && !op.Defined
		}
	}
	return false
}

// showsValue reports whether a result differs from those of a new object.
func showsValue(v history.Value) bool {
	return !isBlank(v) && v != history.Int(0) && v != history.Bool(false)
}

// unobserved returns why a valid history is no evidence, or "".
func (a *Account) unobserved() string {
	s := a.sight
	switch {
	case !s.read && s.failedReads > 0:
		return NothingSucceeded("read")
	case !s.wrote && !s.readValue && s.failedWrites > 1: // one may be a test that a failure has no effect
		return NothingSucceeded("write")
	}
	return ""
}

// IsVacuous reports whether a reason comes from NothingSucceeded.
func IsVacuous(why string) bool {
	return slices.ContainsFunc([]string{"operation", "read", "write"}, func(what string) bool { return why == NothingSucceeded(what) })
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
		return name == "r" || name == "read"
	})
}
