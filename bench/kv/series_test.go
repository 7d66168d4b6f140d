package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestFiguresShowMedianAndRange(t *testing.T) {
	require.Equal(t, "7 (7–7)", figures{7}.withRange("%.0f"))
	require.Equal(t, "3 (1–90)", figures{90, 1, 3, 4, 2}.withRange("%.0f"))
	require.Equal(t, "2.5 (1.0–9.0)", figures{9, 2, 1, 3}.withRange("%.1f"))
}
