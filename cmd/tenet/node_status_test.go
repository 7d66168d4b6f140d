//go:build extended

package main

import (
	"context"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func TestCheckOneCluster(t *testing.T) {
	all := []machine.NodeID{1, 2, 3}
	leader := replicated.Status{ID: 1, Role: "leader", FirstNodes: all}
	for _, test := range []struct {
		other *replicated.Status
		want  string
	}{
		{nil, ""},
		{&leader, ""},
		{&replicated.Status{ID: 2, FirstNodes: all}, ""},
		{&replicated.Status{ID: 2, Role: "leader", Term: 1, FirstNodes: all}, ""}, // node 1 was deposed
		{&replicated.Status{ID: 2, Role: "leader", FirstNodes: all}, ""},          // ballots of Multi-Paxos may share a term
		{&replicated.Status{ID: 2, Role: "leader", FirstNodes: all[1:2], Members: []replicated.MemberStatus{{ID: 2}}}, "initial members [1 2 3] and [2]"},
		{&replicated.Status{ID: 1, Role: "leader", FirstNodes: all, Members: []replicated.MemberStatus{{ID: 1, Address: "b:1"}}}, "are leaders of two"},
		{&replicated.Status{ID: 2, FirstNodes: all[1:]}, "initial members [1 2 3] and [2 3]"},
		{&replicated.Status{ID: 2, FirstNodes: all, Origin: "A"}, "different backups"},
	} {
		if err := checkOneCluster([]nodeStatus{{Status: &leader}, {Status: test.other}}); test.want == "" {
			require.NoError(t, err)
		} else {
			require.ErrorContains(t, err, test.want)
		}
	}
}

func TestTwoClustersAndStoredSettings(t *testing.T) {
	sample.Deep(t)
	var addresses []string
	for range 2 {
		n, address := startNode(t, t.TempDir())
		t.Cleanup(func() { require.NoError(t, n.Close(context.Background())) })
		_, err := n.Do(t.Context(), "1")
		require.NoError(t, err)
		addresses = append(addresses, address)
	}
	code, _, errs := tenet(t, "", "node", "status", "--cluster", "sums", addresses[0], addresses[1])
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, "are leaders of two")

	file, dir := filepath.Join(t.TempDir(), "backup"), t.TempDir()
	do(t, "node", "backup", "--cluster", "sums", addresses[0], "-o", file)
	do(t, "node", "restore", "--id", "1", "--peers", "1=a:1", "--dir", dir, "--session-idle", "2h", "--max-sessions", "5", file)
	require.Contains(t, do(t, "node", "inspect", dir), "Limits.Idle: 7200000\nsetting Limits.Outstanding: 4096\nsetting Limits.Sessions: 5\n")
	do(t, "node", "forget", "--dir", dir, "Limits.Idle")
	require.NotContains(t, do(t, "node", "inspect", dir), "Limits.Idle")
}
