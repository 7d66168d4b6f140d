package server_test

import (
	"archive/zip"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
)

// The server was killed after concurrent puts, which share log entries. Each key has
// the revision that its client was told.
func TestReleasedDataInSharedEntries(t *testing.T) {
	for _, release := range []string{"15c13a1f2"} {
		t.Run(release, func(t *testing.T) {
			f := newFixture(t, release)
			archive := must(zip.OpenReader(f.path("shared.zip")))
			probe := t.TempDir() // a copy, because Open writes
			require.NoError(t, os.CopyFS(probe, archive))
			require.NoError(t, os.CopyFS(f.config.Node.Dir, archive))
			require.NoError(t, archive.Close())

			options := pebblestore.Options{Dir: filepath.Join(probe, "kv"), Logger: slog.New(slog.DiscardHandler), Cache: 1 << 20, MemTable: 1 << 20}
			db, state, err := pebblestore.Open(options)
			require.NoError(t, err)
			revision := state.Revision()
			require.NoError(t, db.Close())
			require.EqualValues(t, emptyRevision, revision, "only the log has the writes")

			f.run(func() {
				for _, p := range must(f.conn.Get(f.ctx, "key", clientv3.WithPrefix())).Kvs {
					require.Equal(t, p.Key, p.Value)
					f.printf("%s %d", p.Key, p.ModRevision)
				}
			})
			require.Equal(t, f.read("shared.txt"), f.out.String())
		})
	}
}
