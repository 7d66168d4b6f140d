//go:build extended

package main

import (
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Package internal/selftest/remedies follows each reason to its end. This test has the flags.
func TestNodeUnblock(t *testing.T) {
	dir := t.TempDir()
	refuses := func(arguments, want string) {
		code, _, errs := tenet(t, "", append(strings.Fields("node unblock "+arguments), "--dir", dir)...)
		require.NotEqual(t, exitHolds, code)
		require.Contains(t, errs, want)
	}
	refuses("rivals --yes", "no node has run in")
	n, _ := startNode(t, dir)
	refuses("rivals --yes", "stop the node first")
	require.NoError(t, n.Close(t.Context()))
	refuses("rivals --yes", "was not stopped for another cluster")
	refuses("everything --yes", "expected one of rivals, overtaken")

	rival, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer func() { require.NoError(t, rival.Close()) }()
	record := filepath.Join(dir, "NODE-RIVALS", "ADDRESSES")
	require.NoError(t, os.Mkdir(filepath.Dir(record), 0o700))
	require.NoError(t, os.WriteFile(record, []byte(`{"2": "`+rival.Addr().String()+`"}`), 0o600))
	refuses("rivals --yes", "stop that cluster first, or pass --force")
	refuses("rivals --force", "pass --yes")
	require.FileExists(t, record)

	out := do(t, "node", "unblock", "--dir", dir, "rivals", "--force", "--yes")
	require.Contains(t, out, "both will accept writes")
	require.NoDirExists(t, filepath.Dir(record))

	dir = filepath.Join(dir, "mistyped")
	refuses("rivals --yes", "--dir")
	require.NoDirExists(t, dir)
}
