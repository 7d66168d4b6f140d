//go:build extended

package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNodeDetach(t *testing.T) {
	original, copied := t.TempDir(), filepath.Join(t.TempDir(), "copy")
	refuses := func(flags, dir, want string) {
		code, _, errs := tenet(t, "", append(strings.Fields("node detach "+flags), "--dir", dir)...)
		require.NotEqual(t, exitHolds, code)
		require.Contains(t, errs, want)
	}
	n, _ := startNode(t, original)
	_, err := n.Do(t.Context(), "5")
	require.NoError(t, err)
	refuses("--copy-of sums --cluster staging --yes", original, "in use by another process")
	require.NoError(t, n.Close(t.Context()))
	require.NoError(t, os.CopyFS(copied, os.DirFS(original)))

	refuses("--cluster staging --yes", copied, "copy-of")
	refuses("--copy-of sums --cluster staging", copied, "pass --yes")
	refuses("--copy-of sums --cluster sums --yes", copied, "differs from --copy-of")
	refuses("--copy-of tenet --cluster staging --yes", copied, `belongs to cluster "sums"`)
	refuses("--copy-of sums --cluster staging --yes", t.TempDir(), "is not the data directory of a node")
	for range 2 {
		out := do(t, "node", "detach", "--dir", copied, "--copy-of", "sums", "--cluster", "staging", "--yes")
		require.Contains(t, out, `is now node 1 of cluster "staging"`)
	}
}
