//go:build extended

package histories

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestEveryFileHasASource(t *testing.T) {
	text, err := os.ReadFile("sources.tsv")
	require.NoError(t, err)
	sources := rows(string(text))
	for _, source := range sources {
		require.Len(t, source, 6)
		require.NotContains(t, source, "")
	}
	for _, file := range rows(index) {
		require.Len(t, file, 6)
		hasFile := func(source []string) bool { return strings.HasPrefix(file[0], source[0]+"/") }
		require.True(t, slices.ContainsFunc(sources, hasFile), file[0])
	}
}

func TestFilesAreVerified(t *testing.T) {
	dir, table := t.TempDir(), "header\n"
	for _, name := range []string{"intact", "altered", "missing"} {
		table += fmt.Sprintf("%s\tjepsen-edn\tregister\t\tvalid\t%x\n", name, sha256.Sum256([]byte("[]")))
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "intact"), []byte("[]"), 0o600))
	require.NoError(t, os.WriteFile(filepath.Join(dir, "altered"), []byte("()"), 0o600))

	files, err := find(table, dir, "intact")
	require.NoError(t, err)
	require.Len(t, files, 1)
	for prefix, want := range map[string]string{"altered": "checksum", "missing": "download.sh", "unlisted": "no name"} {
		_, err := find(table, dir, prefix)
		require.ErrorContains(t, err, want)
	}
}
