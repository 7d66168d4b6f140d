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
// target's choices, and ends each run with the calm phase that checks liveness.
func Steps(t rapid.TB, target fuzztest.Target) {
	t.Helper()
	warnings, err := steps.Target(target).Review()
	if err != nil {
		t.Fatalf("%v", err)
	}
	for _, warning := range warnings {
		t.Logf("warning: %s", warning)
	}
	var last *steps.Failure // the one that rapid has shrunk
	defer func() {          // rapid.Check does not return after a failure
		if last != nil {
			last.Shrink(context.Background())
			t.Log(last.Report())
		}
	}()
	check := func(t *rapid.T, in steps.Input) {
		failure, err := steps.Target(target).Run(in)
		if err != nil {
			t.Fatal(err)
		}
		if failure != nil {
			last = failure
			t.Fatalf("%s is violated", failure.Violation.Property)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		// Saved failures and seeds keep their meaning, because the basic input
		// runs before anything else is drawn.
		in := drawInput(t)
		check(t, in)
		if rapid.Bool().Draw(t, "extended") {
			check(t, drawExtension(t, in))
		}
	})
}

// drawExtension adds the later kinds of step, more choices, and lasting partitions.
func drawExtension(t *rapid.T, in steps.Input) steps.Input {
	in.Choices |= uint64(drawChoices(t, "further choices")) << 32
	in.Lost = uint8(below(t, 256))
	in.Steps = slices.Clone(in.Steps)
	for range rapid.IntRange(0, 6).Draw(t, "further steps") {
		step := drawStep(t)
		step.Kind = steps.KindOf(steps.Codes + below(t, steps.AllCodes-steps.Codes))
		at := rapid.IntRange(0, len(in.Steps)).Draw(t, "steps after it")
		in.Steps = slices.Insert(in.Steps, len(in.Steps)-at, step)
	}
	return in
}

func drawChoices(t *rapid.T, label string) uint32 {
	return binary.LittleEndian.Uint32(rapid.SliceOfN(rapid.Byte(), 4, 4).Draw(t, label))
}

func drawInput(t *rapid.T) (in steps.Input) {
	in.Choices = uint64(drawChoices(t, "choices"))
	// A slice of rapid has about five elements, so a run is made of several.
	const parts = 5
	part := rapid.SliceOfN(rapid.Custom(drawStep), 0, steps.MaxSteps)
	in.Steps = slices.Concat(rapid.SliceOfN(part, parts, parts).Draw(t, "steps")...)
	return in
}

func drawStep(t *rapid.T) steps.Step {
	return steps.Step{Kind: steps.KindOf(below(t, steps.Codes)), Node: below(t, steps.Nodes), Variant: below(t, steps.Variants)}
}
