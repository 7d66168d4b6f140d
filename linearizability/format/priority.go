package format

import (
	"fmt"
	"math"

	"github.com/tenet-go/tenet/linearizability/format/internal/opfield"
	"github.com/tenet-go/tenet/linearizability/history"
)

// prioritySetting says that a priority queue serves its greatest value first.
const prioritySetting = "priority"

// negateValues reverses the order of the values, since the model serves the least.
func negateValues(op *history.Operation) (wrong string) {
	n, isInt := op.Input.Int()
	switch {
	case isInt && n != math.MinInt64:
		op.Input = history.Int(-n)
	case !op.Input.IsNil():
		return fmt.Sprintf("%s has the value %s: expected an integer, with priority = greatest", op.F, opfield.Short(op.Input))
	}
	if n, isInt := op.Output.Int(); isInt {
		op.Output = history.Int(-n)
	}
	return ""
}
