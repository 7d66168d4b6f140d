package features

import (
	"testing"

	"github.com/tenet-go/tenet/internal/check/feedback"
)

// FuzzFeatures has no branch of its own.
func FuzzFeatures(f *testing.F) {
	f.Fuzz(func(_ *testing.T, a, b uint64) { new(feedback.Run).Report(feedback.Combine(a, b)) })
}
