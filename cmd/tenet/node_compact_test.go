package main

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated"
)

func TestNodeCompact(t *testing.T) {
	n, address := startNode(t, t.TempDir())
	defer func() { require.NoError(t, n.Close(t.Context())) }()
	_, err := n.Do(t.Context(), "5")
	require.NoError(t, err)

	out := do(t, "node", "compact", "--cluster", "sums", address)
	status, err := n.Status()
	require.NoError(t, err)
	require.Equal(t, status.Applied, status.Snapshot)
	require.Regexp(t, fmt.Sprintf(`SNAPSHOT\n1 +%s +%d\n$`, address, status.Snapshot), out)

	// A member at whose address another node runs has confirmed nothing.
	other, otherAddress := startNode(t, t.TempDir())
	defer func() { require.NoError(t, other.Close(t.Context())) }()
	require.NoError(t, n.Add(t.Context(), replicated.Member{ID: 2, Kind: replicated.Learner, Address: otherAddress}))
	code, out, errs := tenet(t, "", "node", "compact", "--cluster", "sums", address)
	require.Equal(t, exitUsage, code)
	require.Regexp(t, `\n2 +\S+ +not confirmed\n$`, out)
	require.Contains(t, errs, "node 2 at "+otherAddress+": node 1 runs at that address")
}
