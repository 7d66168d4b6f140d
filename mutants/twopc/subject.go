// Package twopc defines the mutants of two-phase commit, for Tenet's own tests.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package twopc

import (
	"github.com/tenet-go/tenet/mutants/matrix"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

// Subject returns what is planted, and who looks for it.
//
// Deprecated: use mutants.Subjects.
func Subject() *matrix.Subject { return matrix.Of(twopctest.Evidence()) }
