package format

import (
	"cmp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// This file turns the fields of a conditional put into operations of the model kv.

// puts are the operations that replace the value of a key.
var puts = strings.Fields("put write w set store assign")

// conditionRoles are the roles that make a put conditional.
var conditionRoles = []role{roleIfValue, roleIfAbsent, roleIfVersion, roleIfRevision}

func (c *calls) hasConditions() bool {
	return c.column[roleVersion] != "" || slices.ContainsFunc(conditionRoles, func(r role) bool { return c.column[r] != "" })
}

// mayHaveCondition reports whether an operation named put may have been refused.
func (c *calls) mayHaveCondition() bool { return c.hasConditions() && !c.namesConditions }

// namesCondition reports whether an operation is conditional by its name.
func namesCondition(f string) bool { return isCAS(f) || f == "put-if" }

// setCondition makes op a conditional put, and reports whether it did. If some
// operations are conditional by their name, the other puts are not.
func (c *calls) setCondition(op *history.Operation, r *record) bool {
	named := namesCondition(op.F)
	if !c.hasConditions() || !named && !slices.Contains(puts, op.F) {
		return false
	}
	value := cmp.Or(r.cells[roleNew], r.cells[roleInput], r.cells[roleValue])
	has := func(at role) bool {
		v := r.cell(at)
		return (named || !c.namesConditions) && !v.IsNil() && v != history.String("")
	}
	byVersion := "put-if-revision"
	if c.column[roleIfVersion] != "" {
		byVersion = "put-if-version"
	}
	switch {
	case has(roleIfAbsent) && !slices.Contains(falseWords, canonical(textOf(r.cell(roleIfAbsent)))):
		op.F, op.Input = "put-if-absent", value
	case has(roleIfValue):
		op.F, op.Input = "cas", history.List(r.cell(roleIfValue), value)
	case has(roleIfVersion) || has(roleIfRevision):
		op.F, op.Input = byVersion, history.List(cmp.Or(r.cell(roleIfVersion), r.cell(roleIfRevision)), value)
	case named && c.column[roleOld] == "" && value.Len() == 0: // it expects no value, or no version
		op.F, op.Input = "put-if-absent", value
	case !named && !isZero(r.cell(roleVersion)):
		op.F, op.Input = byVersion, history.List(history.Nil, value)
	default:
		return false
	}
	op.Output = r.cells[roleOutput]
	return true
}

// setVersion passes on the version that a successful call reported.
func (c *calls) setVersion(op *history.Operation, r *record) {
	if r.more == nil || op.Status != history.OK || op.Hint != history.NoHint || c.opts.Mapping != nil && c.opts.Mapping.putsOnly {
		return
	}
	version := r.cell(roleVersion)
	switch {
	case slices.Contains(readers, op.F):
		// A read has no condition, so that field holds the version that it saw.
		if version = cmp.Or(version, r.cell(roleIfVersion), r.cell(roleIfRevision)); !isZero(version) && !op.Output.IsNil() {
			op.F, op.Output = "get-versioned", history.List(op.Output, version)
		}
	case op.F != "put-if-version" && op.F != "put-if-revision" || isZero(version):
	case op.Output.IsNil() || op.Output == version || op.Output == history.String("") || op.Output == history.Bool(true) || acknowledges("put", op.Output) && op.Output.Kind() != history.KindInt:
		op.Output = history.Map(history.Entry{Key: history.Keyword("version"), Value: version})
	}
}
