package tla

import (
	"context"
	"io"

	"github.com/tenet-go/tenet/tla/step"
	"github.com/tenet-go/tenet/tla/trace"
)

// Stepper returns a checker of single steps against the model's actions. Its
// error is an *eval.Error.
func (m *Model) Stepper() (*step.Stepper, error) { return step.New(m.Program) }

// CheckTrace looks for a behavior of the model's specification that matches a
// recorded trace and satisfies the invariants: see trace.Check.
func (m *Model) CheckTrace(ctx context.Context, r io.Reader, o trace.Options) (*trace.Result, error) {
	return trace.Check(ctx, m.Program, r, o)
}

// CheckRecording reads the files that package record wrote, given as files or
// directories, and looks for an order of their events that is a behavior of the
// model's specification and satisfies the invariants: see trace.CheckRecording.
// A rejected recording is a Failure in the result, not an error.
func (m *Model) CheckRecording(ctx context.Context, o trace.Options, paths ...string) (*trace.Result, error) {
	r, err := trace.ReadRecording(ctx, paths...)
	if err != nil {
		return nil, err
	}
	return trace.CheckRecording(ctx, m.Program, r, o)
}
