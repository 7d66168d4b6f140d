//go:build extended

package smt

import (
	"context"
	"maps"
	"slices"

	"github.com/tenet-go/tenet/tla"
)

// CheckCompleteness translates one model, and compares the translation with the
// steps of another model of the same module. The error is that of the translation.
func CheckCompleteness(ctx context.Context, translated, stepped *tla.Model) (allowed int, lost string, skipped, err error) {
	p, err := translate(translated, variant{})
	if err != nil {
		return 0, "", nil, err
	}
	c := compareSteps(ctx, stepped, p, byTurns(firstSteps(stepped, 2*stepsPerBatch)))
	return c.allowed, c.lost, c.skipped, nil
}

// Operators returns the built-in operators that have a translation.
func Operators() []string {
	return slices.Concat(otherOperators, slices.Collect(maps.Keys(relations)), slices.Collect(maps.Keys(prefixes)), slices.Collect(maps.Keys(infixes)))
}
