package model

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// clues holds what a history shows about the initial values of registers. An ok
// read shows that its value is initial if it returned before the call of any
// operation that could write the value, and if it was called before any ok
// write of that register returned. An operation that failed also counts as one
// that could write, since some systems have written in such a case.
type clues struct {
	// written is the earliest call of an operation that could write a value to
	// a register.
	written map[registerValue]int64
	// settled is the earliest return of an ok write of a register.
	settled map[history.Value]int64
	reads   []earlyRead
	// latest is the latest return of reads.
	latest int64
}

type registerValue struct{ register, value history.Value }

// earlyRead is a read that was invoked before any ok write of its register
// returned.
type earlyRead struct {
	registerValue
	op *history.Operation
}

func newClues() *clues {
	return &clues{written: map[registerValue]int64{}, settled: map[history.Value]int64{}, latest: -1}
}

// write records an operation that could write. Operations come in order of
// their Call.
func (c *clues) write(op *history.Operation, register, value history.Value) {
	at := registerValue{register, value}
	if _, earlier := c.written[at]; !earlier {
		c.written[at] = op.Call
	}
	if op.Status != history.OK {
		return
	}
	if first, any := c.settled[register]; !any || op.Return < first {
		c.settled[register] = op.Return
	}
}

// read records an ok read. Every write that returned before the call of the
// read was called earlier too, and so has been recorded already.
func (c *clues) read(op *history.Operation, register, value history.Value) {
	if c.over(op, register) {
		return
	}
	c.reads = append(c.reads, earlyRead{registerValue{register, value}, op})
	c.latest = max(c.latest, op.Return)
}

// over reports whether an ok write of the register returned before op was called.
func (c *clues) over(op *history.Operation, register history.Value) bool {
	first, any := c.settled[register]
	return any && first < op.Call
}

// shown returns the reads that show initial values, one for each register. If
// reads of one register show several values, it prefers a read of nil, and then
// the first read.
func (c *clues) shown() []earlyRead {
	at := map[history.Value]int{}
	var found []earlyRead
	for _, r := range c.reads {
		if call, any := c.written[r.registerValue]; any && call <= r.op.Return {
			continue
		}
		if i, any := at[r.register]; !any {
			at[r.register] = len(found)
			found = append(found, r)
		} else if r.value.IsNil() {
			found[i] = r
		}
	}
	return found
}

func (r earlyRead) why(of string) string {
	where := ""
	if r.op.ReturnLine > 0 {
		where = fmt.Sprintf(" (line %d)", r.op.ReturnLine)
	}
	return fmt.Sprintf("the initial value%s is %s: process %d read it%s before anything could have written it",
		of, clip(r.value), r.op.Process, where)
}

// InferInit takes nil for the initial value unless h shows another one. If
// there are several independent registers, all that show an initial value must
// show the same one.
func (m *register) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	c := newClues()
	for i := range h.Operations {
		op := &h.Operations[i]
		if c.over(op, op.Key) && op.Call > c.latest {
			continue
		}
		m.noteClues(c, op)
	}
	shown := c.shown()
	differ := func(r earlyRead) bool { return r.value != shown[0].value }
	if len(shown) == 0 || shown[0].value.IsNil() || slices.ContainsFunc(shown, differ) {
		return m, ""
	}
	inferred := *m
	inferred.init = shown[0].value
	return &inferred, shown[0].why("")
}

// noteClues records what op read or could have written. It ignores operations
// that Decode does not understand: they are reported when the history is
// checked.
func (m *register) noteClues(c *clues, op *history.Operation) {
	attempt := *op
	if op.Status == history.Fail {
		attempt.Status = history.Info
	}
	if a, err := m.Decode(&attempt); err == nil {
		c.note(op, op.Key, a)
	}
}

// note records what an action read from a register or could have written to it.
func (c *clues) note(op *history.Operation, register history.Value, a Action) {
	switch a.Op {
	case Read:
		if a.Code != codeSameCAS {
			c.read(op, register, a.A)
		}
	case Write:
		c.write(op, register, a.A)
	case CAS:
		c.write(op, register, a.B)
	}
}

// InferInit takes nil for the initial value of each key, unless h shows another
// one.
func (m *kv) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	c := newClues()
	var blanks blankClues
	appends := map[history.Value]int64{} // key -> the earliest call of an append, after which the key could hold any text
	for i := range h.Operations {
		op := &h.Operations[i]
		attempt := *op
		if op.Status == history.Fail {
			attempt.Status = history.Info
		}
		a, err := m.Decode(&attempt)
		if isConditional(a) {
			a = asRegister(a)
		}
		if normalize(op.F) != "put-if-absent" { // which names no value for a missing key
			blanks.note(a)
		}
		switch {
		case err != nil:
		case a.Op == Other:
			if _, earlier := appends[op.Key]; !earlier {
				appends[op.Key] = op.Call
			}
			c.write(op, op.Key, a.A)
		default:
			c.note(op, op.Key, a)
		}
	}
	c.reads = slices.DeleteFunc(c.reads, func(r earlyRead) bool {
		call, any := appends[r.register]
		return any && call <= r.op.Return
	})
	inferred := *m
	var why string
	inferred.inits, why = c.initials("key")
	if blanks.emptyIsMissing(inferred.inits) {
		inferred.init, inferred.missing = emptyText, emptyText
		c.reads = slices.DeleteFunc(c.reads, func(r earlyRead) bool { return inferred.inits[r.register] == emptyText })
		inferred.inits, why = c.initials("key")
		why = strings.TrimSuffix(`a missing key reads as "": no operation found nil, and one found "" that nothing had written; `+why, "; ")
	}
	if why == "" {
		return m, ""
	}
	return &inferred, why
}

var emptyText = history.String("")

// blankClues holds what a history shows about the value of a missing key, which
// is "" for most clients in Go.
type blankClues struct{ findsNil, findsEmpty, writesEmpty bool }

func (b *blankClues) note(a Action) {
	if a.Op == Read || a.Op == CAS {
		b.findsNil, b.findsEmpty = b.findsNil || a.A.IsNil(), b.findsEmpty || a.Known && a.A == emptyText
	}
	b.writesEmpty = b.writesEmpty || a.Op == CAS && a.B == emptyText || (a.Op == Write || a.Op == Other) && a.A == emptyText
}

func (b *blankClues) emptyIsMissing(inits map[history.Value]history.Value) bool {
	return b.findsEmpty && !b.findsNil && (!b.writesEmpty || slices.Contains(slices.Collect(maps.Values(inits)), emptyText))
}

// InferInit takes 0 for the initial value, unless h begins with a read of
// another value that returned before anything was added.
func (m counter) InferInit(h *history.History) (Model, string) {
	var first *history.Operation
	for i := range h.Operations {
		op := &h.Operations[i]
		attempt := *op
		if op.Status == history.Fail {
			attempt.Status = history.Info
		}
		a, err := m.Decode(&attempt)
		switch {
		case err != nil || a.Op == Skip:
		case a.Op == Read && first == nil:
			first = op
		case a.Op == Other && (first == nil || op.Call <= first.Return):
			return m, ""
		}
		if first != nil && op.Call > first.Return {
			break
		}
	}
	if m.hasInit || first == nil || first.Output == history.Int(m.init) {
		return m, ""
	}
	m.init, _ = first.Output.Int()
	return m, earlyRead{registerValue{value: first.Output}, first}.why("")
}

// InferInit takes nil for the initial value of each register, unless h shows
// another one.
func (m *multiRegister) InferInit(h *history.History) (Model, string) {
	if m.hasInit {
		return m, ""
	}
	c := newClues()
	for i := range h.Operations {
		m.noteClues(c, &h.Operations[i])
	}
	inferred := *m
	var why string
	inferred.inits, why = c.initials("register")
	if why == "" {
		return m, ""
	}
	return &inferred, why
}

// initials returns the initial values that the history shows, except nil, and a
// sentence that says why. In the sentence, what is the word for the objects
// that have these values.
func (c *clues) initials(what string) (map[history.Value]history.Value, string) {
	inits := map[history.Value]history.Value{}
	var reasons []string
	for _, r := range c.shown() {
		if r.value.IsNil() {
			continue
		}
		inits[r.register] = r.value
		of := ""
		if !r.register.IsNil() {
			of = " of " + what + " " + r.register.String()
		}
		reasons = append(reasons, r.why(of))
	}
	const most = 3
	if n := len(reasons); n > most {
		reasons = append(reasons[:most], fmt.Sprintf("and %d %ss more", n-most, what))
	}
	return inits, strings.Join(reasons, "; ")
}

func (m *multiRegister) noteClues(c *clues, op *history.Operation) {
	attempt := *op
	if op.Status == history.Fail {
		attempt.Status = history.Info
	}
	accesses, err := decodeAccesses(&attempt)
	if err != nil {
		return
	}
	own := map[history.Value]bool{}
	for _, a := range accesses {
		switch {
		case a.write:
			own[a.register] = true
			c.write(op, a.register, a.value)
		case op.Status == history.OK && !own[a.register] && !(m.skipsNil && a.value.IsNil()):
			c.read(op, a.register, a.value)
		}
	}
}
