//go:build extended

package check

import "testing"

// WithoutLeastMemory lets even small models spill during a test.
func WithoutLeastMemory(t *testing.T) {
	leastMemory = 4 << 10
	t.Cleanup(func() { leastMemory = LeastMemory })
}

// WithSmallPartialGraphs lets even small models check partial graphs during a test.
func WithSmallPartialGraphs(t *testing.T) {
	usual := partialAbove
	partialAbove = 0
	t.Cleanup(func() { partialAbove = usual })
}

// WithoutPartialGrace gives the check after an interrupt no time during a test.
func WithoutPartialGrace(t *testing.T) {
	usual := partialGrace
	partialGrace = 0
	t.Cleanup(func() { partialGrace = usual })
}
