//go:build extended

package main

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// storedFiles has files that users of release 5 have saved. They are stored data:
// unlike a line of the recording, no change may break them.
const storedFiles = releasedData + "/234cdcbd"

func TestStoredMappingIsRead(t *testing.T) {
	code, out, errs := tenet(t, "", "history", "check", "--page", "none", "--model", "kv", "--mapping", storedFiles+"/store.map", storedFiles+"/store.jsonl")
	require.Equal(t, exitViolated, code, out+errs)
}

func TestStoredPlanIsReplayed(t *testing.T) {
	code, out, errs := tenet(t, "", "simulate", "cluster", "--replay", storedFiles+"/plan.json")
	require.Equal(t, exitHolds, code, out+errs)
}
