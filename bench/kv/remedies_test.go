package main

import (
	"crypto/sha256"
	"encoding/binary"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
	"go.etcd.io/bbolt"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// TestTheRemediesForARefusedImport belongs to the table in internal/selftest/remedies.
// Its remedies are carried out in etcd.
func TestTheRemediesForARefusedImport(t *testing.T) {
	const (
		year       = 365 * 24 * 60 * 60
		longestTTL = 9_000_000_000 // that etcd grants
	)
	putAgain := func(m *migration, s *member) { must(s.Put(m.t.Context(), "a", "again")) }
	deleteKey := func(m *migration, s *member) { must(s.Delete(m.t.Context(), "a")) }
	andCompact := func(first func(*migration, *member)) func(*migration, *member) {
		return func(m *migration, s *member) {
			first(m, s)
			must(s.Compact(m.t.Context(), must(s.Get(m.t.Context(), "a")).Header.Revision))
		}
	}
	loseLease := func(tx *bbolt.Tx) error {
		id, _ := tx.Bucket([]byte("lease")).Cursor().First()
		return tx.Bucket([]byte("lease")).Delete(id)
	}
	loseRevision := func(tx *bbolt.Tx) error {
		const second = 3 // revision of the key "a"
		revision, _ := tx.Bucket([]byte("key")).Cursor().Seek(binary.BigEndian.AppendUint64(nil, second))
		return tx.Bucket([]byte("key")).Delete(revision)
	}

	programs := buildMigration(t)
	for _, row := range []struct {
		name, advice string
		ttl          int64
		// damage stands for a fault of etcd or its disk.
		damage func(*bbolt.Tx) error
		follow func(*migration, *member)
	}{
		{name: "harmless", ttl: year},
		{"a long lease", "replace it in etcd", longestTTL, nil, func(m *migration, s *member) {
			ctx := m.t.Context()
			old := must(s.Get(ctx, "a")).Kvs[0].Lease
			must(s.Put(ctx, "a", "", clientv3.WithIgnoreValue(), clientv3.WithLease(must(s.Grant(ctx, year)).ID)))
			must(s.Revoke(ctx, clientv3.LeaseID(old)))
		}},
		{"a lost lease and a put", "put the key again or delete it", year, loseLease, putAgain},
		{"a lost lease and a deletion", "put the key again or delete it", year, loseLease, deleteKey},
		{"a lost revision and a put", "put that key again or delete it", year, loseRevision, andCompact(putAgain)},
		{"a lost revision and a deletion", "put that key again or delete it", year, loseRevision, andCompact(deleteKey)},
	} {
		t.Run(row.name, func(t *testing.T) {
			m, ctx := programs, t.Context()
			m.t = t
			etcd := m.start(m.etcd, 1)[0]
			lease := must(etcd.Grant(ctx, row.ttl)).ID
			for _, value := range []string{"first", "second", "third"} {
				must(etcd.Put(ctx, "a", value, clientv3.WithLease(lease)))
			}
			must(etcd.Put(ctx, "b", "untouched"))
			if row.damage != nil {
				etcd = m.start(m.etcd, 1, editSnapshot(t, m.save(etcd), row.damage), "--skip-hash-check")[0]
			}
			if row.follow != nil {
				out, err := exec.CommandContext(ctx, m.tenet, "snapshot", "restore", m.save(etcd), "--data-dir", filepath.Join(t.TempDir(), "data")).CombinedOutput()
				require.Error(t, err)
				require.Contains(t, string(out), row.advice)
				row.follow(&m, etcd)
			}

			ours := m.start(m.tenet, 3, m.save(etcd))
			must(etcd.Put(ctx, "c", "afterwards"))
			must(ours[0].Put(ctx, "c", "afterwards"))
			want := m.dump(etcd)
			for _, s := range ours {
				require.Equal(t, want, m.dump(s))
				require.Empty(t, must(s.Status(ctx, s.endpoint)).Errors)
			}
		})
	}
}

// editSnapshot changes a snapshot file, which loses its checksum.
func editSnapshot(t *testing.T, file string, edit func(*bbolt.Tx) error) string {
	require.NoError(t, os.Truncate(file, must(os.Stat(file)).Size()-sha256.Size))
	db := must(bbolt.Open(file, 0o600, nil))
	require.NoError(t, db.Update(edit))
	require.NoError(t, db.Close())
	return file
}
