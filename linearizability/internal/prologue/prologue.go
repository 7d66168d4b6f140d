// Package prologue finds the initial states that could explain the history of an
// object that was already in use.
//
// A state is given as the operations that create it, which a check puts before the
// history. So every engine and certificate works as for a new object.
//
// Some prologue explains the history if any initial state does, but see [Rules].
package prologue

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/display"
	"github.com/tenet-go/tenet/linearizability/model"
)

// Prologue is an initial state of one object.
type Prologue struct {
	// Text is a clause such as `key "x" starts as 5`.
	Text string
	// Repeats is true if a queue or stack starts with a value that the history inserts.
	Repeats bool
	// ops have times that only order them among themselves.
	ops []history.Operation
	// seesOld has the operations whose result Prepend marks as old: see withMarks.
	seesOld map[history.Operation]bool
}

// Rules limit the initial states.
type Rules struct {
	// AnyOrder is true if operations need not obey real time. A prologue then stores no
	// value that the history stores too, since that would excuse most stale reads.
	AnyOrder bool
	// Distinct is true if a queue or stack held no value that the history inserts.
	Distinct bool
}

// limit is the greatest number of prologues of one object. Each costs a check.
const limit = 64

// nobody is the process of an operation for which any process will do.
const nobody = math.MinInt64

// object is the history of one key.
type object struct {
	model model.Model
	key   history.Value
	// calls are the operations that the model does not skip, in the order of their calls.
	calls []call
	// failed are the operations that are recorded as having had no effect.
	failed []*history.Operation
	Rules
}

type call struct {
	*history.Operation
	action model.Action
}

// finders has the function that finds the prologues of each model.
var finders = map[string]func(*object) []Prologue{
	"register": (*object).values, "cas-register": (*object).values, "kv": (*object).values,
	"multi-register": (*object).registers, "counter": (*object).sums,
	"mutex": (*object).holders, "fenced-mutex": (*object).holders, "semaphore": (*object).permits,
	"queue": (*object).elements, "unordered-queue": (*object).elements, "stack": (*object).elements, "priority-queue": (*object).elements,
	"set": (*object).members, "list": (*object).prefixes,
	"max-priority-queue": (*object).elements, "reentrant-mutex": (*object).reentrantHolders, "bank": (*object).balances,
}

// Exists reports whether the built-in model of that name has prologues.
func Exists(name string) bool { return finders[name] != nil }

// Of returns the prologues that might explain more than the initial state of the
// built-in model m does. ops are the operations of one key. The result is incomplete
// if there are too many prologues.
func Of(m model.Model, ops []history.Operation, rules Rules) (_ []Prologue, isComplete bool) {
	if len(ops) == 0 || !Exists(m.Name()) {
		return nil, true
	}
	all := finders[m.Name()](newObject(m, ops, rules))
	return all[:min(len(all), limit)], len(all) <= limit
}

func newObject(m model.Model, ops []history.Operation, rules Rules) *object {
	o := &object{model: model.OfKey(m, ops[0].Key), key: ops[0].Key, Rules: rules}
	for i := range ops {
		// The check reports errors.
		if action, err := model.Decode(m, &ops[i]); err == nil && action.Op != model.Skip {
			o.calls = append(o.calls, call{&ops[i], action})
		} else if ops[i].Status == history.Fail {
			o.failed = append(o.failed, &ops[i])
		}
	}
	return o
}

// prologue returns an empty prologue. The predicate describes the object's state.
func (o *object) prologue(predicate string) Prologue {
	subject := "the object"
	if !o.key.IsNil() {
		subject = fmt.Sprintf("key %.60s", o.key)
	}
	const width = 80
	return Prologue{Text: subject + " " + display.Abbreviate(predicate, width)}
}

// operation returns a successful operation of a prologue.
func (o *object) operation(f string, input history.Value, call, end int64) history.Operation {
	return history.Operation{Process: nobody, F: f, Key: o.key, Input: input, Status: history.OK, Call: call, Return: end}
}

// single returns a prologue of one operation.
func (o *object) single(predicate, f string, input history.Value) Prologue {
	p := o.prologue(predicate)
	p.ops = append(p.ops, o.operation(f, input, 0, 0))
	return p
}

// Prepend returns a copy of h that begins with prologues of different keys.
func Prepend(h *history.History, prologues ...Prologue) *history.History {
	var ops []history.Operation
	// The prologues follow one another, so that they need few processes.
	end := h.Operations[0].Call - 1
	for _, p := range slices.Backward(prologues) {
		last := slices.MaxFunc(p.ops, func(a, b history.Operation) int { return cmp.Compare(a.Return, b.Return) })
		shift := end - last.Return
		for _, op := range p.ops {
			op.Call += shift
			op.Return += shift
			op.CallTime, op.ReturnTime = h.Operations[0].CallTime, h.Operations[0].CallTime
			ops = append(ops, op)
			end = min(end, op.Call-1)
		}
	}
	slices.SortStableFunc(ops, func(a, b history.Operation) int { return cmp.Compare(a.Call, b.Call) })
	assignProcesses(ops, h)
	longer := *h
	longer.Operations = slices.Concat(ops, h.Operations)
	for _, p := range prologues {
		p.markResults(longer.Operations[len(ops):])
	}
	return &longer
}

// assignProcesses gives ops to processes that h does not have, one operation at a time.
func assignProcesses(ops []history.Operation, h *history.History) {
	last := slices.MaxFunc(h.Operations, func(a, b history.Operation) int { return cmp.Compare(a.Process, b.Process) })
	var busyUntil []int64
	for i := range ops {
		op := &ops[i]
		if op.Process != nobody {
			continue
		}
		idle := slices.IndexFunc(busyUntil, func(end int64) bool { return end < op.Call })
		if idle < 0 {
			idle = len(busyUntil)
			busyUntil = append(busyUntil, 0)
		}
		busyUntil[idle] = op.Return
		op.Process = last.Process + 1 + int64(idle)
	}
}

// early returns the calls that began before any call that settles the state had
// returned. Later calls show no more about the initial state.
func (o *object) early(settles func(call) bool) []call {
	settled := int64(history.Never)
	for i, c := range o.calls {
		if settled < c.Call {
			return o.calls[:i]
		}
		if c.Status == history.OK && !o.AnyOrder && settles(c) {
			settled = min(settled, c.Return)
		}
	}
	return o.calls
}

// tally is a sum that changes over time.
type tally struct {
	times []int64 // ascending
	sums  []int64 // of the amounts up to each time
}

// event adds an amount at a time.
type event struct{ time, amount int64 }

func newTally(events []event) tally {
	slices.SortFunc(events, func(a, b event) int { return cmp.Compare(a.time, b.time) })
	var t tally
	var sum int64
	for _, e := range events {
		sum += e.amount
		t.times = append(t.times, e.time)
		t.sums = append(t.sums, sum)
	}
	return t
}

// before returns the sum of the amounts of earlier times.
func (t tally) before(time int64) int64 {
	n, _ := slices.BinarySearch(t.times, time)
	if n == 0 {
		return 0
	}
	return t.sums[n-1]
}

// until also counts the amounts of that time, which must not be history.Never.
func (t tally) until(time int64) int64 { return t.before(time + 1) }
