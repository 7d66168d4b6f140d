//go:build extended

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAPageReplacesOnlyAPage(t *testing.T) {
	for name, replaced := range map[string]bool{"a.ndjson": false, "a.html": true} {
		name = filepath.Join(t.TempDir(), name)
		require.NoError(t, pictureFile(name).checkReplaceable())
		require.NoError(t, os.WriteFile(name, []byte("x"), 0o600))
		require.Equal(t, replaced, pictureFile(name).checkReplaceable() == nil, name)
	}
}
