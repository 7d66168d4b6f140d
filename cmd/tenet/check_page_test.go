//go:build extended

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// copyOf copies a file of testdata into a directory, and returns its path and content.
func copyOf(t *testing.T, original, dir, name string) (path string, content []byte) {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("testdata", original))
	require.NoError(t, err)
	path = filepath.Join(dir, name)
	require.NoError(t, os.WriteFile(path, content, 0o600))
	return path, content
}

func requireContent(t *testing.T, path string, want []byte) {
	t.Helper()
	got, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, want, got)
}

func TestAPageDoesNotReplaceTheFirstHistoryOfAGlob(t *testing.T) {
	for command, flag := range map[string]string{"check": "--page", "visualize": "--output"} {
		dir := t.TempDir()
		first, content := copyOf(t, "good.ndjson", dir, "1.ndjson")
		second, _ := copyOf(t, "good.ndjson", dir, "2.ndjson")

		code, _, errs := tenet(t, "", "history", command, flag, first, second)
		require.Equal(t, exitUsage, code, errs)
		require.Contains(t, errs, "looks like one of the histories")
		requireContent(t, first, content)
	}
}

func TestAPageReplacesOtherFiles(t *testing.T) {
	for name, content := range map[string]string{"old.txt": "text", "empty.ndjson": "", "page.ndjson": "<!DOCTYPE html>"} {
		page := filepath.Join(t.TempDir(), name)
		require.NoError(t, os.WriteFile(page, []byte(content), 0o600))
		require.NoError(t, checkPageIsNoInput(page, []string{"history.ndjson"}), name)
	}
}

func TestAFailedConversionKeepsTheOutputFile(t *testing.T) {
	path, content := copyOf(t, "good.ndjson", t.TempDir(), "history.ndjson")
	code, _, errs := tenet(t, "", "history", "convert", "--to", "etcd-json", "--output", path, path)
	require.Equal(t, exitUsage, code, errs)
	requireContent(t, path, content)
}
