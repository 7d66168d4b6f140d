//go:build extended

package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestOverflowOf32Bits(t *testing.T) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "a.go"), []byte("package a\n\nfunc f() int { return 1 << 40 }\n"), 0o600))
	list, err := json.Marshal(listed{ImportPath: "a", Dir: dir, GoFiles: []string{"a.go"}})
	require.NoError(t, err)

	n, err := check(bytes.NewReader(list), "amd64")
	require.NoError(t, err)
	require.Equal(t, 1, n)
	_, err = check(bytes.NewReader(list), "386")
	require.ErrorContains(t, err, "overflows")
}
