package faulttest

import "testing"

func useBinaryBudget(t *testing.T, b *budget) {
	original := binaryBudget
	binaryBudget = func() *budget { return b }
	t.Cleanup(func() { binaryBudget = original })
}
