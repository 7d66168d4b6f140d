package clusterid_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/clusterid"
	"github.com/tenet-go/tenet/machine"
)

type texts = map[machine.NodeID]string

// Members of different releases must compute the same ID.
func TestTheHashIsStable(t *testing.T) {
	members := texts{10: "b", 2: "a"}
	assert.Equal(t, "init-c53ac675071f1f01bd6fb250e1ae1e18", clusterid.ForInit(members))
	assert.Equal(t, "data-ed6b5b0638b8b29f1d28c7c93b044a05", clusterid.ForData("x", members))
}

func TestOtherMembersGiveAnotherID(t *testing.T) {
	members := texts{1: "a", 2: "b"}
	for name, others := range map[string]texts{
		"another text":                  {1: "a", 2: "c"},
		"another node ID":               {1: "a", 3: "b"},
		"swapped texts":                 {1: "b", 2: "a"},
		"one member more":               {1: "a", 2: "b", 3: "c"},
		"a text that looks like a list": {1: "a 2=b"},
	} {
		t.Run(name, func(t *testing.T) {
			assert.NotEqual(t, clusterid.ForInit(members), clusterid.ForInit(others))
			assert.NotEqual(t, clusterid.ForData("", members), clusterid.ForData("", others))
		})
	}
}

func TestARecoveryOfTheSameDirectoriesGivesAnotherID(t *testing.T) {
	members := texts{1: "a"}
	require.NotEqual(t, clusterid.ForData("", members), clusterid.ForData(recoveredOrigin(""), members))
}

func TestKindsOfIDs(t *testing.T) {
	fromInit := clusterid.ForInit(texts{1: "a"})
	for _, c := range []struct {
		name, id    string
		isFromInit  bool
		forRelease7 string
	}{
		{"none", "", false, "backup"},
		{"for data", clusterid.ForData("", texts{1: "a"}), false, "backup"},
		{"from an init", fromInit, true, fromInit},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.isFromInit, clusterid.IsFromInit(c.id))
			assert.Equal(t, c.forRelease7, clusterid.OriginForRelease7("backup", c.id))
		})
	}
}

func TestDiffer(t *testing.T) {
	initA := clusterid.ForInit(texts{1: "a"})
	initB := clusterid.ForInit(texts{1: "b"})
	dataA := clusterid.ForData("", texts{1: "a"})
	dataB := clusterid.ForData("", texts{1: "b"})
	for _, c := range []struct {
		name, a, b string
		want       bool
	}{
		{"no IDs", "", "", false},
		{"one init", initA, initA, false},
		{"two inits", initA, initB, true},
		{"an init and no ID", initA, "", true},
		{"an init and data", initA, dataA, true},
		{"one ID for data", dataA, dataA, false},
		{"two IDs for data", dataA, dataB, true},
		{"a member has not stored the ID for data yet", dataA, "", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, clusterid.Differ(c.a, c.b))
			assert.Equal(t, c.want, clusterid.Differ(c.b, c.a))
		})
	}
}

func TestClusterEqual(t *testing.T) {
	old := cluster("a", 1, 2, 3)
	other := cluster("b", 1, 2, 3)
	lostDisk := cluster("a", 1, 2, 3)
	lostDisk.Directories[1] = "b1"
	createdAgain := lostDisk
	createdAgain.ID = clusterid.ForInit(lostDisk.Directories)
	grown := created("a", 1, 2)
	grown.Nodes = ids(1, 2, 3)
	for _, c := range []struct {
		name string
		a, b clusterid.Cluster
		want bool
	}{
		{"one init, and longer Peers", created("a", 1, 2), grown, true},
		{"two inits that share a directory", created("a", 1, 2, 3), createdAgain, false},
		{"an init and data with the same directories", created("a", 1, 2, 3), agreed(old), false},
		{"one ID for data", knowing(agreed(old), 1), knowing(agreed(old), 2), true},
		{"two IDs for data, and a common directory", agreed(knowing(old, 1)), agreed(old), true},
		{"two IDs for data, and nodes that have not met", knowing(agreed(old), 1), knowing(agreed(other), 2), false},
		{"only one has an ID", agreed(old), old, true},
		{"no IDs, and nodes that have not met", knowing(old, 1), knowing(other, 2), true},
		{"no IDs, and one lost disk", old, lostDisk, true},
		{"no IDs, and other directories", old, other, false},
		{"no IDs, and the same sole member", cluster("a", 1), clusterid.Cluster{Nodes: ids(1), Directory: "a1"}, true},
		{"no IDs, and another sole member", cluster("a", 1), clusterid.Cluster{Nodes: ids(1), Directory: "b1"}, false},
		{"no IDs, and other members", old, cluster("a", 1, 2), false},
		{"no IDs, and another origin", old, restored("a", 1, 2, 3), false},
	} {
		t.Run(c.name, func(t *testing.T) {
			assert.Equal(t, c.want, c.a.Equal(c.b))
			assert.Equal(t, c.want, c.b.Equal(c.a))
		})
	}
}
