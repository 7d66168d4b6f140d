//go:build extended

package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestSpecCheckTakesTheDefaultModelOfASpec(t *testing.T) {
	code, out, errs := tenet(t, "", "spec", "check", "../../spec/raft/Raft.tla")
	require.Equal(t, exitHolds, code, errs)
	assert.Contains(t, out, "ElectionSafety")
	assert.Contains(t, out, "17,253")
	assert.Contains(t, out, "warning: these actions are never enabled in this model: ")
	assert.NotContains(t, out, "Propose,")
	assert.Less(t, strings.Count(out, "\n"), 15, "the verdict must stay on the screen")
}
