package released

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	kvclient "github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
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

func TestBackupIsRenumbered(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, fixtures[0])
		c := e.config(1)
		c.Peers = replicated.Peers{1: peers[1]}
		backup := must(os.ReadFile(filepath.Join(fixtureDir, "kv.backup")))
		require.NoError(t, replicated.Restore(c, bytes.NewReader(backup)))
		service := kvclient.NewService()
		n := must(replicated.Start(e.ctx(), service, c))
		defer func() { require.NoError(t, n.Close(e.ctx())) }()
		a := must(kvclient.New(service.At(n)).Get(e.ctx(), kv.Get(kv.Span{End: kv.Last}), 0))
		require.Greater(t, a.Revision, uint64(time.Now().UnixMicro()))
		require.NotEmpty(t, a.Results[0].Pairs)
		require.Contains(t, string(must(os.ReadFile(filepath.Join(fixtureDir, "backup.txt")))), showPairs("key", a))
	})
}
