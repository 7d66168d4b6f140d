//go:build extended && unix

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAVerifierInASharedDirectoryIsNotRun(t *testing.T) {
	programs := t.TempDir()
	for _, name := range []string{"go", "z3"} {
		require.NoError(t, os.WriteFile(filepath.Join(programs, name), nil, 0o700))
	}
	t.Setenv("PATH", programs)
	above := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Join(above, verifierDir), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(above, verifierDir, "go.mod"), nil, 0o600))
	t.Chdir(filepath.Join(above, "internal"))

	_, err := findVerifier()
	require.NoError(t, err)

	require.NoError(t, os.Chmod(above, os.ModeSticky|0o777))
	_, err = findVerifier()
	require.ErrorContains(t, err, "not in a checkout")
}
