package faulttest_test

import (
	"context"
	"fmt"
	"sync/atomic"

	"github.com/anishathalye/porcupine"

	"github.com/tenet-go/tenet/faulttest"
)

// highScore stands in for the client of a server that keeps the highest number.
type highScore struct{ best atomic.Int64 }

// Do submits a score and returns 0. If score is 0, it returns the highest one.
func (h *highScore) Do(_ context.Context, score int) (int, error) {
	for {
		best := h.best.Load()
		if score == 0 {
			return int(best), nil
		}
		if h.best.CompareAndSwap(best, max(best, int64(score))) {
			return 0, nil
		}
	}
}

func ExamplePorcupine() {
	server := &highScore{}
	connect := func(context.Context, *faulttest.Node) (*highScore, error) { return server, nil }

	model := porcupine.Model{
		Init: func() any { return 0 },
		Step: func(best, score, output any) (bool, any) {
			if score == 0 {
				return output == best, best
			}
			return true, max(best.(int), score.(int))
		},
	}
	inputs := faulttest.Inputs[int]{
		Write: func(d faulttest.Draw) int { return d.Unique },
		Read:  func(faulttest.Draw) int { return 0 },
	}
	// Step ignores the output of a write, so any value can stand for an unknown one.
	workload := faulttest.Porcupine(model, 0, inputs, connect)

	report, err := faulttest.Run(context.Background(), faulttest.Config{Workload: workload, Operations: 120})
	fmt.Println(report.Verdict, err)
	// Output: valid <nil>
}
