//go:build extended

package fuzzing

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyAPatternThatMatchesTheTargetIsRedirected(t *testing.T) {
	for pattern, want := range map[string]bool{
		".":             true,
		".*":            true,
		"Fuzz":          true,
		"^Fuzz":         true,
		"":              false, // no fuzzing
		"FuzzCounter":   false,
		"^FuzzCounter$": false,
		"FuzzDecode":    false,
		"(":             false,
	} {
		assert.Equal(t, want, isAmbiguous(pattern, "FuzzCounter"), "%q", pattern)
	}
}
