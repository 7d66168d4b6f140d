package linearizability_test

import (
	"testing"

	"github.com/tenet-go/tenet/internal/selftest/fuzzing/checkfuzz"
)

// FuzzLinearizability compares the checker with brute force on small histories.
func FuzzLinearizability(f *testing.F) { checkfuzz.Fuzz(f) }
