package main

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Both measurements fail if a system does not do the work.
func TestMeasurements(t *testing.T) {
	var out strings.Builder
	require.NoError(t, speed(t.Context(), &out, t.TempDir(), 100*time.Millisecond, ""))
	require.NoError(t, size(t.Context(), &out, t.TempDir(), 20e6, 100*time.Millisecond))
	require.Contains(t, out.String(), "| 256 | hashicorp/raft |")
	require.Contains(t, out.String(), "times the usual")
}
