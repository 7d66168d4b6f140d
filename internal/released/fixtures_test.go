package released

import (
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// compare checks that a fixture gives the transcript that it gave at the
// released commit.
func compare(t *testing.T, f fixture, file string, open func(*env) string) {
	t.Run(f.name, func(t *testing.T) {
		t.Parallel()
		want, err := os.ReadFile(filepath.Join(fixtureDir, file))
		require.NoError(t, err)
		synctest.Test(t, func(t *testing.T) { require.Equal(t, string(want), open(newEnv(t, f))) })
	})
}

// The fixtures of kv/cluster also resume the session token.
func TestDataDirectories(t *testing.T) {
	for _, f := range fixtures {
		compare(t, f, f.name+".txt", (*env).open)
	}
}

// The backup was taken on Raft, and restores on both logs.
func TestBackup(t *testing.T) {
	for _, f := range fixtures[:2] {
		compare(t, f, "backup.txt", (*env).openBackup)
	}
}
