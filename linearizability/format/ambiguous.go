package format

import (
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// Decide reads a history and checks it, as tenet history check does. If [Read]
// refuses the input because its times go back or a field is misnamed, Decide
// checks it both with and without that field. It returns the refusal unless the
// verdicts are equal.
//
// Each call of read must read the same input from its start, with the given
// options. The last call of check is on the reading that ignores the field.
func Decide[V comparable](opts Options, read func(Options) (*history.History, error), check func(*history.History) (V, error)) (V, error) {
	var none V
	doubt := &ambiguity{}
	opts.ambiguity = doubt
	h, refusal := read(opts)
	if refusal == nil {
		return check(h)
	}
	if *doubt == (ambiguity{}) {
		return none, refusal
	}
	other, err := Decide(doubt.use.apply(opts), read, func(h *history.History) (V, error) {
		if slices.ContainsFunc(h.Operations, doubt.use.mayMisread) {
			return none, refusal
		}
		return check(h)
	})
	if err != nil {
		return none, refusal
	}
	literal, err := Decide(doubt.ignore.apply(opts), read, func(h *history.History) (V, error) {
		h.Assume(0, "the input is ambiguous, and was read with %s; %s gives the same verdict", doubt.ignore, doubt.use)
		return check(h)
	})
	if err != nil || literal != other {
		return none, refusal
	}
	return literal, nil
}

// ambiguity has the two ways to read a doubtful field.
type ambiguity struct{ use, ignore choice }

// choice sets the order, the field of a role, or both.
type choice struct {
	order Order
	role  role
	field string
}

// mayMisread reports whether op may have its value or key in a field of yet
// another name. Both readings may then be wrong.
func (c choice) mayMisread(op history.Operation) bool {
	return c.role == roleValue || c.role == roleKey && op.Key.IsNil()
}

func (c choice) apply(o Options) Options {
	if c.order != "" {
		o.Order = c.order
	}
	if c.field != "" {
		fields := map[string]string{}
		maps.Copy(fields, o.Fields)
		fields[roles[c.role].name], o.Fields = c.field, fields
	}
	return o
}

// String returns the flags of the command.
func (c choice) String() string {
	var flags []string
	if c.order != "" {
		flags = append(flags, "--order "+string(c.order))
	}
	if c.field != "" {
		flags = append(flags, fieldFlag(c.role, c.field))
	}
	return strings.Join(flags, " ")
}
