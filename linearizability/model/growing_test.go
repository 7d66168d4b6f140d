//go:build extended

package model

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestACounterThatWasNotReadHasAnyValue(t *testing.T) {
	require.Equal(t, "any value", new(growingCounter).Init().String())
	require.Equal(t, "-3 or more", lowerBound(-3).String())
}
