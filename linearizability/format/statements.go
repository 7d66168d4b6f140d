package format

import (
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// This file groups records of single statements into transactions.

// boundaries are the operations that begin or end a transaction.
var boundaries = strings.Fields("begin commit abort rollback")

// isAccessSet reports whether the mapping calls f the read set or the write set of
// a transaction.
func (f field) isAccessSet() bool { return f.meaning == asReads || f.meaning == asWrites }

// addAccessSets adds a statement for each key in the read and write sets of a row.
// Each statement also has the other fields of the row.
func (c *calls) addAccessSets(line int, row []field) error {
	shared := slices.DeleteFunc(slices.Clone(row), field.isAccessSet)
	shared = append(shared, fieldWithRole(roleTxn, history.Int(int64(c.rows))))
	// A read set has what the transaction found, so its reads precede its writes.
	for _, kind := range []struct{ meaning, op string }{{asReads, "read"}, {asWrites, "write"}} {
		for _, f := range row {
			if f.meaning != kind.meaning {
				continue
			}
			set := f.typed()
			if set.Kind() != history.KindMap && !set.IsNil() {
				return fail(c.name, line, fmt.Sprintf("%q is %s: expected a map from keys to values", f.name, opfield.Short(set)))
			}
			for _, e := range set.Entries() {
				statement := append(slices.Clone(shared), fieldWithRole(roleOp, history.String(kind.op)), fieldWithRole(roleKey, e.Key), fieldWithRole(roleValue, e.Value))
				if err := c.addRow(line, statement); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// transaction collects the statements of one transaction.
type transaction struct {
	history.Operation
	asked, done []history.Value
	// failed and uncertain say that a statement had no effect, or an unknown outcome.
	failed, uncertain bool
	// end is the commit or abort, or nil.
	end *history.Operation
	// alone is true for a statement outside of any transaction.
	alone bool
}

// groupStatements replaces the operations with transactions, if a field or the
// operations begin and commit group them. The records of a transaction are in order.
func (c *calls) groupStatements(h *history.History) error {
	commits := slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return op.F == "commit" })
	if c.column[roleTxn] == "" && (!commits || c.opts.Mapping == nil) {
		return nil
	}
	if c.column[roleTxn] == "" && c.info.Anonymous {
		return fail(c.name, 0, "the statements name no transaction and no client: expected one; choose its field with --field txn=NAME")
	}
	c.opts.Mapping.decode(h) // while the reads are still operations
	type identity struct {
		process int64
		txn     history.Value
	}
	var all []*transaction
	open := map[identity]*transaction{}
	for i := range h.Operations {
		op := &h.Operations[i]
		id := identity{op.Process, c.records.cell(i, roleTxn)}
		t := open[id]
		if t != nil && op.F == "begin" && id.txn.IsNil() && !t.failed && !t.uncertain {
			return fail(c.name, int(op.CallLine), fmt.Sprintf("the client begins a transaction while that of line %d is open: expected a commit, or --field txn=NAME", t.CallLine))
		}
		if t == nil || op.F == "begin" {
			t = &transaction{Operation: *op, alone: id.txn.IsNil() && !slices.Contains(boundaries, op.F)}
			all, open[id] = append(all, t), t
		}
		if wrong := t.add(op); wrong != "" {
			return fail(c.name, int(op.CallLine), wrong)
		}
		if t.alone || t.end != nil {
			delete(open, id)
		}
	}
	grouped := make([]history.Operation, 0, len(all))
	for _, t := range all {
		if len(t.asked) > 0 {
			grouped = append(grouped, t.operation(commits))
		}
	}
	if !commits {
		h.Assume(0, "the input has no commits: a transaction ends with its last statement, and committed if all its statements succeeded")
	}
	h.Operations, h.OneValue, c.opts.statements = grouped, false, true
	return nil
}

func (t *transaction) add(op *history.Operation) (wrong string) {
	t.CallTime, t.ReturnTime, t.ReturnLine = min(t.CallTime, op.CallTime), max(t.ReturnTime, op.ReturnTime), op.ReturnLine
	if op.Hint == history.HintRefused || op.Hint == history.HintFailed {
		t.Hint, t.Defined = op.Hint, op.Defined
	} else if t.Hint != history.HintRefused && t.Hint != history.HintFailed {
		t.Hint = history.NoHint
	}
	name, argument, result := "w", op.Input, op.Input
	switch {
	case op.F == "begin":
		return ""
	case slices.Contains(boundaries, op.F):
		t.end = op
		return ""
	case op.Key.IsNil():
		return fmt.Sprintf("%s has no key: expected one in each statement; choose its field with --field key=NAME", op.F)
	case op.Hint == history.HintAbsent && !op.Defined:
		return fmt.Sprintf("%s has an error that may mean \"not found\": expected a mapping with its meaning", op.F)
	case slices.Contains(readers, op.F):
		name, argument, result = "r", history.Nil, op.Output
	case isAppend(op.F):
		name = "append"
	case !slices.Contains(puts, op.F):
		return fmt.Sprintf("unknown function %q in a transaction: expected read, write, append, begin, commit or abort", op.F)
	}
	if name != "r" && argument.IsNil() {
		return fmt.Sprintf("%s has no value: expected one; choose its field with --field input=NAME", op.F)
	}
	t.failed, t.uncertain = t.failed || op.Status == history.Fail, t.uncertain || op.Status == history.Info
	t.asked = append(t.asked, history.List(history.Keyword(name), op.Key, argument))
	if op.Status == history.OK {
		t.done = append(t.done, history.List(history.Keyword(name), op.Key, result))
	}
	return ""
}

// operation returns the transaction as one operation. commits says whether the
// input records them.
func (t *transaction) operation(commits bool) history.Operation {
	op := t.Operation
	op.F, op.Key = "txn", history.Nil
	op.Input, op.Output = history.List(t.asked...), history.List(t.done...)
	switch {
	case t.end != nil && (t.end.F != "commit" || t.end.Status == history.Fail || t.end.Output == history.Bool(false)):
		op.Status = history.Fail
		if t.end.F != "commit" { // whatever became of the statements, the client has not asked to keep them
			op.Hint, op.Defined = history.NoHint, false
		}
	case t.end == nil && t.failed && len(t.done) == 0:
		op.Status = history.Fail
	case t.end == nil && t.failed && !commits:
		op.Status = history.Fail
	case t.failed || t.uncertain: // whatever a commit says, it is unknown which statements count
		op.Status = history.Info
	case t.end != nil:
		op.Status = t.end.Status
	case commits && !t.alone:
		op.Status = history.Info
	default:
		op.Status = history.OK
	}
	if op.Status != history.OK {
		op.Output = op.Input
	}
	if op.Status == history.Info {
		op.Output, op.Hint = history.Nil, history.NoHint
	}
	return op
}

// modelOfStatements returns the model that can check grouped statements. The
// isolation levels need each write to be unique.
func modelOfStatements(h *history.History) string {
	written := map[history.Entry]bool{}
	appends, repeats := false, false
	for i := range h.Operations {
		for _, micro := range h.Operations[i].Input.Elems() {
			if name, access := accessOf(micro); name != "r" {
				appends, repeats = appends || name == "append", repeats || written[access]
				written[access] = true
			}
		}
	}
	switch {
	case appends:
		return "list-append"
	case repeats:
		h.Assume(0, "a key has the same value twice, so only strict serializability can be checked")
		return "multi-register"
	}
	return "rw-register"
}

func accessOf(micro history.Value) (name string, access history.Entry) {
	parts := micro.Elems()
	if len(parts) != 3 { // another file of the history has no statements
		return "r", access
	}
	return textOf(parts[0]), history.Entry{Key: parts[1], Value: parts[2]}
}
