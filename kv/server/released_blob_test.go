package server_test

// See released_test.go. This file also runs at 81f45b62, and must use only its API.

import (
	"archive/zip"
	"io/fs"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/tenet-go/tenet/kv/server/internal/pebblestore"
)

// largeWrites are the keys that the fixture blobs.zip has put, in order. The
// first value is only in the history.
var largeWrites = []string{"overwritten", "overwritten", "kept"}

// emptyRevision is the revision of an empty store.
const emptyRevision = 1

// largeValue returns the value of a write. It is just large enough for a blob
// file, and does not compress, so the file contains it literally.
func largeValue(write int) string {
	value := make([]byte, 8<<10)
	must(rand.NewChaCha8([32]byte{byte(write)}).Read(value))
	return string(value)
}

func TestReleasedDataInBlobFiles(t *testing.T) {
	for _, release := range []string{"81f45b62", "234cdcbd", "dd5ee4ed", "15c13a1f2"} {
		t.Run(release, func(t *testing.T) {
			f := newFixture(t, release)
			archive := must(zip.OpenReader(f.path("blobs.zip")))
			require.NoError(t, os.CopyFS(f.config.Node.Dir, archive))
			require.NoError(t, archive.Close())
			f.requireValuesInBlobFiles()

			added := largeValue(len(largeWrites))
			f.run(func() {
				f.requireLargeValues()
				must(f.conn.Put(f.ctx, "new", added))
			})
			f.run(func() {
				f.requireLargeValues()
				require.Equal(t, added, string(must(f.conn.Get(f.ctx, "new")).Kvs[0].Value))
			})
		})
	}
}

// requireValuesInBlobFiles shows that only a blob file can supply a value: no
// table has it, and the database is too far ahead to get it from the log.
func (f *fixture) requireValuesInBlobFiles() {
	database := filepath.Join(f.TempDir(), "kv") // a copy, because Open writes
	require.NoError(f, os.CopyFS(database, os.DirFS(filepath.Join(f.config.Node.Dir, "kv"))))
	for write := range largeWrites {
		var foundIn []string
		require.NoError(f, filepath.WalkDir(database, func(name string, entry fs.DirEntry, err error) error {
			if err == nil && !entry.IsDir() && strings.Contains(string(must(os.ReadFile(name))), largeValue(write)) {
				foundIn = append(foundIn, filepath.Ext(name))
			}
			return err
		}))
		require.Equal(f, []string{".blob"}, foundIn, "the files with the value of write %d", write)
	}

	db, state, err := pebblestore.Open(pebblestore.Options{Dir: database, Logger: slog.New(slog.DiscardHandler), Cache: 1 << 20, MemTable: 1 << 20})
	require.NoError(f, err)
	revision := state.Revision()
	require.NoError(f, db.Close())
	require.EqualValues(f, emptyRevision+len(largeWrites), revision)
}

// requireLargeValues reads each key at the revision of its write.
func (f *fixture) requireLargeValues() {
	for write, key := range largeWrites {
		response, err := f.conn.Get(f.ctx, key, clientv3.WithRev(int64(emptyRevision+1+write)))
		require.NoError(f, err)
		require.Len(f, response.Kvs, 1)
		require.Equal(f, largeValue(write), string(response.Kvs[0].Value), "write %d", write)
	}
}
