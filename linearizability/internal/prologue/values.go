package prologue

import (
	"fmt"
	"math"
	"slices"
	"sort"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/initial"
	"github.com/tenet-go/tenet/linearizability/model"
)

// This file has the prologues of registers, keys, counters and locks.

// unseen stands for an initial value that no operation names.
var unseen = history.String("(some value)")

// values returns a write of each value that an early operation found or expected.
func (o *object) values() []Prologue {
	source := o.model.(initial.Source)
	settles := func(c call) bool {
		return slices.ContainsFunc(source.AppendAccesses(nil, c.Operation), func(a initial.Access) bool {
			return a.Kind == initial.Finds || a.Kind == initial.Writes
		})
	}
	var found, expected, appended []history.Value
	tried := map[history.Value]bool{}
	for _, c := range o.early(settles) {
		for _, a := range source.AppendAccesses(nil, c.Operation) {
			switch {
			case a.Kind == initial.Finds:
				found = append(found, a.Value)
			case a.Kind == initial.Expects && c.action.Known: // it saw another value
				expected = append(expected, unseen)
			case a.Kind == initial.Expects:
				expected = append(expected, a.Value)
			case a.Kind == initial.Changes:
				appended = append(appended, a.Value)
			case a.Kind == initial.Writes && o.AnyOrder: // see Rules
				tried[a.Value] = true
			}
		}
	}
	var all []Prologue
	for _, v := range slices.Concat(beforeAppends(found, appended), found, beforeAppends(expected, appended), expected) {
		_, isCurrent := o.model.Init().Step(model.Action{Op: model.Read, Known: true, ReadOnly: true, A: v})
		if !isCurrent && !tried[v] {
			all = append(all, o.single(fmt.Sprintf("starts as %s", v), "write", v))
		}
		tried[v] = true
	}
	return all
}

// beforeAppends returns the prefixes of texts after which an appended text begins.
func beforeAppends(texts, appended []history.Value) []history.Value {
	var prefixes []history.Value
	for _, v := range texts {
		text, _ := v.Text()
		for _, more := range appended {
			piece, _ := more.Text()
			for at := len(text); piece != "" && len(prefixes) <= limit*limit; at += len(piece) - 1 {
				if at = strings.LastIndex(text[:at], piece); at <= 0 {
					break
				}
				prefixes = append(prefixes, history.String(text[:at]))
			}
		}
	}
	return prefixes
}

// registers returns one prologue that writes each register of a multi-register. If
// early transactions found different values in it, the writes of these values are
// concurrent, so that the check chooses the last one.
func (o *object) registers() []Prologue {
	names, found := o.foundInRegisters()
	var ops []history.Operation
	var starts []string
	for i, name := range names {
		values := found[name]
		if len(values) == 1 && values[0] == o.model.(model.Transactor).InitOf(name) {
			continue
		}
		var texts []string
		for _, v := range values {
			write := history.List(history.List(history.Keyword("write"), name, v))
			op := o.operation("txn", write, int64(i), int64(i))
			op.Output = write
			ops = append(ops, op)
			texts = append(texts, v.String())
		}
		starts = append(starts, fmt.Sprintf("%s in register %s", strings.Join(texts, " or "), name))
	}
	if len(ops) == 0 {
		return nil
	}
	p := o.prologue("starts with " + strings.Join(starts, ", "))
	p.ops = ops
	return []Prologue{p}
}

// foundInRegisters returns the values that transactions found in each register, before
// any transaction on that register had returned.
func (o *object) foundInRegisters() (names []history.Value, found map[history.Value][]history.Value) {
	found = map[history.Value][]history.Value{}
	settled := map[history.Value]int64{}
	accesses := o.model.(model.Transactor).Accesses
	var written map[history.Entry]bool
	if o.AnyOrder { // see Rules
		written = o.writtenToRegisters()
	}
	for _, c := range o.calls {
		if c.Status != history.OK {
			continue
		}
		reads, writes := accesses(c.action)
		for _, e := range reads {
			end, isSettled := settled[e.Key]
			isLate := isSettled && end < c.Call && !o.AnyOrder
			if isLate || written[e] || slices.Contains(found[e.Key], e.Value) {
				continue
			}
			if found[e.Key] == nil {
				names = append(names, e.Key)
			}
			found[e.Key] = append(found[e.Key], e.Value)
		}
		for _, e := range slices.Concat(reads, writes) {
			if end, isSettled := settled[e.Key]; !isSettled || c.Return < end {
				settled[e.Key] = c.Return
			}
		}
	}
	return names, found
}

// Blind is for a multi-register whose prologue would only write values that ops write
// too. It returns ops without the reads of these values, and otherwise nil.
//
// A violation that remains holds from every initial state. That is quicker to check
// than the prologue, because the fast engine needs each value to be written once.
func Blind(m model.Model, ops []history.Operation) []history.Operation {
	if m.Name() != "multi-register" {
		return nil
	}
	o := newObject(m, ops, Rules{})
	transactor := o.model.(model.Transactor)
	written, doubtful := o.writtenToRegisters(), map[history.Entry]bool{}
	names, found := o.foundInRegisters()
	for _, name := range names {
		for _, v := range found[name] {
			switch e := (history.Entry{Key: name, Value: v}); {
			case v == transactor.InitOf(name):
			case written[e]:
				doubtful[e] = true
			default:
				return nil
			}
		}
	}
	var blind []history.Operation
	for _, c := range o.calls {
		op := *c.Operation
		reads, writes := transactor.Accesses(c.action)
		if kept := slices.DeleteFunc(slices.Clone(reads), func(e history.Entry) bool { return doubtful[e] }); len(kept) < len(reads) {
			op.F = "txn"
			op.Input = history.List(append(steps("read", kept), steps("write", writes)...)...)
			op.Output = op.Input
		}
		blind = append(blind, op)
	}
	return blind
}

// steps returns reads or writes as a transaction lists them.
func steps(f string, entries []history.Entry) []history.Value {
	var list []history.Value
	for _, e := range entries {
		list = append(list, history.List(history.Keyword(f), e.Key, e.Value))
	}
	return list
}

// writtenToRegisters returns the values that transactions may have written.
func (o *object) writtenToRegisters() map[history.Entry]bool {
	written := map[history.Entry]bool{}
	for _, c := range o.calls {
		_, writes := o.model.(model.Transactor).Accesses(c.action)
		for _, e := range writes {
			written[e] = true
		}
	}
	return written
}

// sums returns an addition for each initial value of a counter that all results allow.
func (o *object) sums() []Prologue {
	current := o.model.Init().(model.Summed).Sum()
	least, most, isFound := o.startsOfCounter()
	if !isFound {
		return nil
	}
	var all []Prologue
	for start := least; start <= most && len(all) <= limit; start++ {
		if start != current {
			all = append(all, o.single(fmt.Sprintf("starts as %d", start), "add", history.Int(start-current)))
		}
	}
	return all
}

// startsOfCounter returns the bounds that the results put on the initial value. If
// they contradict each other, it returns one value that fits the first results.
func (o *object) startsOfCounter() (least, most int64, isFound bool) {
	up, down := o.additions(1), o.additions(-1)
	least, most = math.MinInt64, math.MaxInt64
	for _, c := range o.calls {
		result, own := c.action.A, int64(0)
		if c.action.Op != model.Read {
			result = c.action.B // the value before the addition, if it returned one
			own, _ = c.action.A.Int()
		}
		found, hasResult := result.Int()
		if !hasResult || c.Status != history.OK {
			continue
		}
		mostAdded := up.called.until(c.Return) - max(own, 0) + down.returned.before(c.Call)
		leastAdded := down.called.until(c.Return) - min(own, 0) + up.returned.before(c.Call)
		low, high := max(least, found-mostAdded), min(most, found-leastAdded)
		if low > high {
			nearest := min(max(o.model.Init().(model.Summed).Sum(), least), most)
			return nearest, nearest, true
		}
		least, most, isFound = low, high, true
	}
	return least, most, isFound
}

// progress has the amounts that may have been applied, and those that must have been.
type progress struct{ called, returned tally }

// additions returns the progress of the additions whose amounts have a sign.
func (o *object) additions(sign int64) progress {
	var called, returned []event
	for _, c := range o.calls {
		amount, _ := c.action.A.Int()
		if c.action.Op == model.Read || (amount < 0) != (sign < 0) {
			continue
		}
		called = append(called, event{c.Call, amount})
		if c.Status == history.OK {
			returned = append(returned, event{c.Return, amount})
		}
	}
	return progress{newTally(called), newTally(returned)}
}

// acquires reports whether c takes a lock or permits.
func (o *object) acquires(c call) bool {
	acquisition, _ := o.model.Decode(&history.Operation{F: "acquire", Status: history.OK})
	return c.action.Code == acquisition.Code
}

// holders returns an acquisition by each process whose first success may be a release.
func (o *object) holders() []Prologue {
	var all []Prologue
	// acquired has the time at which the first acquisition of each process returned.
	acquired := map[int64]int64{}
	offered := map[int64]bool{}
	for _, c := range o.early(func(call) bool { return true }) {
		if c.Status != history.OK || offered[c.Process] {
			continue
		}
		returned, hasAcquired := acquired[c.Process]
		if o.acquires(c) {
			if !hasAcquired {
				acquired[c.Process] = c.Return
			}
			continue
		}
		// The calls of one client overlap if it has several threads, or if the log's
		// times are coarse. So a release may come before a call that began earlier.
		if hasAcquired && returned < c.Call {
			continue
		}
		offered[c.Process] = true
		p := o.single(fmt.Sprintf("is held by %s at the start", c.Who()), "acquire", history.Nil)
		p.ops[0].Process = c.Process
		p.ops[0].Terms = c.clientTerms()
		all = append(all, p)
	}
	return all
}

// permits returns an acquisition of each number of permits that the releases may need.
func (o *object) permits() []Prologue {
	var acquired, released []event
	for _, c := range o.calls {
		n, _ := c.action.A.Int()
		switch {
		case c.Status != history.OK:
		case o.acquires(c):
			acquired = append(acquired, event{c.Return, n})
		default:
			released = append(released, event{c.Call, n})
		}
	}
	// In every order, this many permits suffice for all releases.
	var enough int64
	given, taken := newTally(released), newTally(acquired)
	for _, e := range released {
		enough = max(enough, given.until(e.time)-taken.before(e.time))
	}
	exceedsPermits := func(n int) bool {
		action, _ := o.model.Decode(new(o.operation("acquire", history.Int(int64(n)+1), 0, 0)))
		_, isGranted := o.model.Init().Step(action)
		return !isGranted
	}
	var all []Prologue
	for n := sort.Search(int(enough), exceedsPermits); n > 0 && len(all) <= limit; n-- {
		all = append(all, o.single(fmt.Sprintf("starts with %d of its permits taken", n), "acquire", history.Int(int64(n))))
	}
	return all
}
