package workload

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/maintenance"
	"github.com/tenet-go/tenet/linearizability/history"
)

func (c *check) knows(function string) bool {
	return c.functions == nil || slices.Contains(c.functions, function)
}

// unknownOperations returns the first few functions of h that the check does not
// know, or an error if skipping them could hide a violation.
//
// Failed operations and maintenance have no effect. An operation without values
// neither adds nor reads an element, though it may increment a counter. But it
// could explain a violation, as clear explains a lost element: doubtful is the
// first such operation, or nil.
func (c *check) unknownOperations(h *history.History) (functions []string, doubtful *history.Operation, err error) {
	const maxFunctions = 8
	anyKnown := slices.ContainsFunc(h.Operations, func(op history.Operation) bool { return c.knows(op.F) })
	for i := range h.Operations {
		op := &h.Operations[i]
		switch {
		case c.knows(op.F):
			continue
		case !anyKnown:
			return nil, nil, c.errUnknown(h, op)
		case op.Status == history.Fail || maintenance.Is(op.F, !op.Input.IsNil()):
		case strings.Contains(op.F, "read") || strings.Contains(op.F, "get"): // nil may be its result
			return nil, nil, c.errUnknown(h, op)
		case op.Input.IsNil() && op.Output.IsNil() && !strings.HasSuffix(c.name, "counter"):
			doubtful = cmp.Or(doubtful, op)
		default:
			return nil, nil, c.errUnknown(h, op)
		}
		if len(functions) < maxFunctions && !slices.Contains(functions, op.F) {
			functions = append(functions, op.F)
		}
	}
	return functions, doubtful, nil
}

func (c *check) errUnknown(h *history.History, op *history.Operation) error {
	return &history.Error{
		Name: h.Name, Line: int(op.CallLine),
		Msg: fmt.Sprintf("workload %s: unknown function %q: expected %s", c.name, op.F, strings.Join(c.functions, ", ")),
	}
}
