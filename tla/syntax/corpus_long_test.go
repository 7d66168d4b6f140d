//go:build extended

package syntax

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// TestSpecsParse reads all modules of this repository.
func TestSpecsParse(t *testing.T) {
	require.NotZero(t, parseAll(t, "../../spec"))
	require.NotZero(t, parseAll(t, "../modules"))
}
