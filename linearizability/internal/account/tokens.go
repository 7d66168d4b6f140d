package account

import (
	"slices"
	"strings"

	"github.com/tenet-go/tenet/linearizability/history"
)

// tokenEvidence describes the integers that the acquisitions of a mutex returned.
// They may be fencing tokens, or status codes or IDs of leases.
type tokenEvidence struct {
	first        *history.Operation
	last         map[history.Value]int64 // by key
	rises, falls int                     // a number that repeats counts as a fall
}

func acquires(f string) bool {
	f = strings.ToLower(f)
	return !strings.Contains(f, "release") && !strings.Contains(f, "unlock")
}

func (t *tokenEvidence) observe(op *history.Operation) {
	n, _ := op.Output.Int()
	if t.first == nil && slices.Contains([]int64{1, 200, 201, 204}, n) || n <= 0 {
		return // a code for success or failure
	}
	keep(&t.first, op)
	if t.last == nil {
		t.last = map[history.Value]int64{}
	}
	if before, some := t.last[op.Key]; some && n > before {
		t.rises++
	} else if some {
		t.falls++
	}
	t.last[op.Key] = n
}

// likely reports whether the numbers grow, apart from a few. Random IDs fall as
// often as they rise, which a short history cannot show.
func (t *tokenEvidence) likely() bool {
	const few = 2
	return t.first != nil && t.falls <= few+t.rises/3
}
