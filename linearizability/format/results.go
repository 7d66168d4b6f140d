package format

import (
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/internal/account"
)

// This file asks about results that no call has written, if the log is a likelier cause
// of that than the system: it may spell values in two ways, or have a word for "no value".

// sampledOperations is how many of the first operations show how results are spelled.
const sampledOperations = 2000

// results sorts the results of the first reads.
type results struct {
	written map[history.Value]bool
	// readsWritten and readsNil are true if some read returns a written value, or nothing.
	readsWritten, readsNil bool
	// unwritten has the other reads. afterPut and afterDelete have those of them for which
	// such a call was the last update of the key, so that no initial value explains them.
	unwritten, afterPut, afterDelete []*history.Operation
}

func sortResults(ops []history.Operation) *results {
	r := &results{written: writtenValues(ops)}
	lastUpdate := map[history.Value]*history.Operation{}
	for i := range ops {
		op := &ops[i]
		switch {
		case op.Status != history.OK:
		case !isSuccessfulRead(op):
			lastUpdate[op.Key] = op
		case op.Output.IsNil():
			r.readsNil = true
		case r.written[op.Output]:
			r.readsWritten = true
		case !account.IsPrintedReply(op.Output): // the check asks about those
			r.addUnwritten(op, lastUpdate[op.Key])
		}
	}
	return r
}

func (r *results) addUnwritten(read, update *history.Operation) {
	r.unwritten = append(r.unwritten, read)
	// A removal may return an old element, and a collection is no written value.
	isText := read.Output.Kind() == history.KindString && read.Output != emptyText
	if update == nil || update.ReturnTime >= read.CallTime || !isText || slices.Contains(removals, read.F) {
		return
	}
	if isDelete(update.F) {
		r.afterDelete = append(r.afterDelete, read)
	} else if slices.Contains(puts, update.F) {
		r.afterPut = append(r.afterPut, read)
	}
}

// requirePlainResults returns an error for such a result, unless the user has said how
// results are spelled.
func (c *calls) requirePlainResults(name string, ops []history.Operation) error {
	if c.opts.Mapping.setting(encodingSetting) != "" || c.opts.Readings.Answer("replies") != "" {
		return nil
	}
	ops = ops[:min(len(ops), sampledOperations)]
	r := sortResults(ops)
	if len(r.unwritten) == 0 {
		return nil
	}
	read, remedy := c.doubtfulResult(ops, r)
	if read == nil {
		return nil
	}
	return fail(name, int(read.CallLine), fmt.Sprintf("%s returns %s, which no call writes: expected a --mapping %s; to compare results as they are, pass --reading replies=literal",
		read.F, opfield.Short(read.Output), remedy))
}

// doubtfulResult returns a read to ask about, and what a mapping would need, or nil.
func (c *calls) doubtfulResult(ops []history.Operation, r *results) (read *history.Operation, remedy string) {
	for _, e := range encodings {
		if r.readsWritten && !e.partial {
			continue
		}
		found := e.matches(ops)
		for _, op := range r.unwritten {
			v, matches := found[op.Output]
			// 1 and "1" differ in their type, which has an error of its own. 31 is the hex of "1" by chance.
			areIntegers := v.Kind() == history.KindInt && op.Output.Kind() == history.KindInt
			if matches && textOf(v) != textOf(op.Output) && !areIntegers {
				c.need(encodingSetting)
				return op, fmt.Sprintf("with encoding = %s, if it stands for %s", e.name, opfield.Short(v))
			}
		}
	}

	s := c.opts.survey
	if op := sharesPart(r.unwritten, r.written); op != nil && !r.readsWritten {
		if s != nil {
			s.needsParts = true
		}
		return op, "that gives a role to the part of a map that is the value"
	}
	appends := slices.ContainsFunc(ops, func(op history.Operation) bool { return isAppend(op.F) })
	if len(r.afterDelete) > 0 && !r.readsNil && !appends && !c.callsValue(r.afterDelete[0].Output) {
		if s != nil {
			s.askOutcome(c.resultRole(), r.afterDelete[0].Output, history.Nil)
		}
		return r.afterDelete[0], `with its outcome, if it stands for "not found"`
	}
	if len(r.afterPut) > 1 && !r.readsWritten && !appends && len(r.written) > 0 {
		c.need(encodingSetting)
		return r.afterPut[0], "with an encoding, since no read returns a written value"
	}
	return nil, ""
}

// resultRole returns the role of the field that has the results of reads.
func (c *calls) resultRole() role {
	if c.column[roleOutput] != "" {
		return roleOutput
	}
	return roleValue
}

// callsValue reports whether the mapping says that a result is no outcome.
func (c *calls) callsValue(result history.Value) bool {
	return slices.ContainsFunc(c.outcomeFields, func(field string) bool { return c.opts.Mapping.lineAbout(field, result).right == "value" })
}

// sharesPart returns a read whose result is a map with a written value in it, or is in a
// written map. Otherwise it returns nil.
func sharesPart(reads []*history.Operation, written map[history.Value]bool) *history.Operation {
	writtenParts := map[history.Value]bool{}
	for v := range written {
		for _, e := range v.Entries() {
			writtenParts[e.Value] = true
		}
	}
	for _, op := range reads {
		holdsWritten := slices.ContainsFunc(op.Output.Entries(), func(e history.Entry) bool { return written[e.Value] })
		if holdsWritten || writtenParts[op.Output] {
			return op
		}
	}
	return nil
}
