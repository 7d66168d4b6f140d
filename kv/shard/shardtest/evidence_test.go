//go:build extended

package shardtest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was
// planted for it, and holds without the bug.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted")
}

func TestBadConfigurations(t *testing.T) {
	_, err := System(Config{Shards: 10})
	require.ErrorContains(t, err, "10 shards and 0 transactions, expected 1 to 9 of each")
	require.ErrorContains(t, err, "MaxEpoch is 0")
	_, err = System(Config{Shards: 1, MaxEpoch: 1, Programs: []Program{program(View, keys(21), keys(11))}, Shows: []string{"snow"}})
	require.ErrorContains(t, err, "transaction 1 has key 21, expected one of a shard")
	require.ErrorContains(t, err, "transaction 1 is a view, and writes")
	require.ErrorContains(t, err, `unknown reachability goal "snow"`)
}
