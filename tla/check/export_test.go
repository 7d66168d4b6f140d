//go:build extended

package check

import "testing"

// WithoutLeastMemory lets even small models spill during a test.
func WithoutLeastMemory(t *testing.T) {
	leastMemory = 4 << 10
	t.Cleanup(func() { leastMemory = LeastMemory })
}
