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
// recorded trace: see trace.Check. It does not check invariants and properties.
func (m *Model) CheckTrace(ctx context.Context, r io.Reader, o trace.Options) (*trace.Result, error) {
	return trace.Check(ctx, m.Program, r, o)
}
