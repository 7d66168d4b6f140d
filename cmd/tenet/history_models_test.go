//go:build extended

package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestHistoryModels(t *testing.T) {
	require.Greater(t, runHistoryCases(t, "models.txt"), 20)
}
