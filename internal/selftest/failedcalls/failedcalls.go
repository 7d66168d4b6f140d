// Package failedcalls tells differential tests whether a checker may leave a valid
// history undecided because its calls failed. It shares no code with that decision.
package failedcalls

import (
	"slices"

	"github.com/tenet-go/tenet/linearizability/history"
)

// kind is a function, and for a transaction whether it reads and whether it writes.
type kind struct {
	function      string
	reads, writes bool
	// idle sets apart a call that has the name of a write, but changes nothing.
	idle bool
}

func kindOf(op history.Operation) kind {
	k := kind{function: op.F}
	k.idle = isIdle(op)
	if op.F != "txn" {
		return k
	}
	for _, statement := range op.Input.Elems() {
		if statement.Len() == 0 {
			continue
		}
		if name, _ := statement.Elems()[0].Text(); name == "r" || name == "read" {
			k.reads = true
		} else {
			k.writes = true
		}
	}
	return k
}

// isIdle reports whether op adds 0, or is a conditional write that keeps the value.
func isIdle(op history.Operation) bool {
	switch op.F {
	case "add":
		return op.Input == history.Int(0)
	case "cas":
		pair := op.Input.Elems()
		return op.Output == history.Bool(false) || len(pair) == 2 && pair[0] == pair[1]
	case "put-if-absent", "put-if-version", "put-if-revision", "delete-existing":
		return op.Output == history.Bool(false)
	}
	return false
}

// AllOfOneKind reports whether h has a kind of call that never succeeded. A verdict
// that says that all reads or all writes failed is wrong without one.
func AllOfOneKind(h *history.History) bool {
	succeeded := map[kind]bool{}
	for _, op := range h.Operations {
		if op.Status == history.OK {
			succeeded[kindOf(op)] = true
		}
	}
	return slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return !succeeded[kindOf(op)] })
}
