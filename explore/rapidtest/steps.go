package rapidtest

import (
	"context"
	"encoding/binary"
	"slices"

	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/steps"
)

// Steps is like [Check], but draws the steps of [fuzztest.Steps], such as "elect this
// node" or "crash before the sync", instead of single events. It also draws the
// target's choices.
func Steps(t rapid.TB, target fuzztest.Target) {
	t.Helper()
	var last *steps.Failure // the one that rapid has shrunk
	defer func() {          // rapid.Check does not return after a failure
		if last != nil {
			last.Shrink(context.Background())
			t.Log(last.Report())
		}
	}()
	rapid.Check(t, func(t *rapid.T) {
		failure, err := steps.Target(target).Run(drawInput(t))
		if err != nil {
			t.Fatal(err)
		}
		if failure != nil {
			last = failure
			t.Fatalf("%s is violated", failure.Violation.Property)
		}
	})
}

func drawInput(t *rapid.T) (in steps.Input) {
	in.Choices = binary.LittleEndian.Uint32(rapid.SliceOfN(rapid.Byte(), 4, 4).Draw(t, "choices"))
	// A slice of rapid has about five elements, so a run is made of several.
	const parts = 5
	part := rapid.SliceOfN(rapid.Custom(drawStep), 0, steps.MaxSteps)
	in.Steps = slices.Concat(rapid.SliceOfN(part, parts, parts).Draw(t, "steps")...)
	return in
}

func drawStep(t *rapid.T) steps.Step {
	return steps.Step{Kind: steps.KindOf(below(t, steps.Codes)), Node: below(t, steps.Nodes), Variant: below(t, steps.Variants)}
}
