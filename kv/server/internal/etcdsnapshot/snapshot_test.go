package etcdsnapshot

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/authpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/server/internal/auth"
	"github.com/tenet-go/tenet/kv/server/internal/meta"
	"github.com/tenet-go/tenet/replicated"
)

// bench/kv has the round trip with real etcd servers.

func TestMain(m *testing.M) {
	runBytes, windowBytes, nodeBytes = 1000, 1000, 200
	goleak.VerifyTestMain(m)
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

var quiet = slog.New(slog.DiscardHandler)

func export(t *testing.T, s *kv.State) []byte {
	file := must(Export(t.Context(), t.TempDir(), quiet, &meta.Table{}, s.Snapshot().(Store)))
	defer file.Close()
	var b bytes.Buffer
	require.NoError(t, file.Stream(&b))
	require.EqualValues(t, file.Size(), b.Len())
	sum := sha256.Sum256(b.Bytes())
	return append(b.Bytes(), sum[:]...)
}

func write(t *testing.T, content []byte) string {
	path := filepath.Join(t.TempDir(), "snapshot")
	require.NoError(t, os.WriteFile(path, content, 0o600))
	return path
}

// convert returns the snapshot that a restore would store.
func convert(t *testing.T, content []byte, bump uint64) (*bytes.Buffer, error) {
	im := newImporter(t.Context(), write(t, content), node(t.TempDir()))
	defer im.close()
	var b bytes.Buffer
	err := im.read(Options{SkipHashCheck: true, Bump: bump})
	if err == nil {
		_, err = im.WriteTo(&b)
	}
	return &b, err
}

func load(t *testing.T, content []byte, bump uint64) (*kv.State, error) {
	b, err := convert(t, content, bump)
	if err != nil {
		return nil, err
	}
	s := kv.NewState()
	require.NoError(t, meta.NewReplica().Restore(b, s.Restore), "the store must accept whatever is imported")
	return s, nil
}

func randomState(seed uint64) *kv.State {
	s, r := kv.NewState(), rand.New(rand.NewPCG(seed, 0))
	for range 20 * seed {
		key, lease := string(rune('a'+r.IntN(9))), r.Uint64N(3)
		actions := []kv.Action{
			&kv.Txn{Then: []kv.Op{{Kind: kv.KindPut, Span: kv.Span{Key: key}, Value: fmt.Sprint(r.Int()), Lease: lease}}},
			&kv.Txn{Then: []kv.Op{{Kind: kv.KindPut, Span: kv.Span{Key: key + "\x00"}}, {Kind: kv.KindPut, Span: kv.Span{Key: key}}}},
			&kv.Txn{Then: []kv.Op{{Kind: kv.KindDelete, Span: kv.Prefix(key)}}},
			kv.Grant{Lease: lease + 1, TTL: 60}, kv.Revoke{Lease: lease + 1}, kv.Compact{Revision: 1 + r.Uint64N(s.Revision())},
		}
		s.Apply(0, kv.Command{Do: actions[r.IntN(len(actions))]}.Encode())
	}
	return s
}

func all(s *kv.State, revision uint64) kv.Answer {
	return s.Get(kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Revision: revision})
}

func TestRoundTrip(t *testing.T) {
	for seed := range uint64(12) {
		want := randomState(seed)
		file := export(t, want)
		got := must(load(t, file, 0))
		require.Equal(t, want.Leases(), got.Leases())
		for revision := range want.Revision() + 2 {
			require.Equal(t, all(want, revision), all(got, revision), "seed %d", seed)
			watch := kv.Changes{Span: kv.Prefix(""), From: revision + 1}
			require.Equal(t, want.Changes(watch), got.Changes(watch), "seed %d", seed)
		}
		bumped := must(load(t, export(t, must(load(t, file, 1000))), 0))
		require.Equal(t, want.Revision()+1000, bumped.Revision())
		require.Equal(t, all(want, 0).Results, all(bumped, 0).Results)
		require.Equal(t, kv.Compacted, all(bumped, bumped.Revision()-1).Outcome)
	}
}

type entry struct {
	bucket     string
	key, value []byte
}

func put(key string, create, revision, version, lease int64) entry {
	m := &mvccpb.KeyValue{Key: []byte(key), CreateRevision: create, ModRevision: revision, Version: version, Lease: lease}
	return entry{keyBucket, revisionKey(uint64(revision), uint64(version), version == 0), must(proto.Marshal(m))}
}

func lease(id, ttl int64) entry {
	return entry{leaseBucket, bigEndian(uint64(id)), must(proto.Marshal(&leasepb.Lease{ID: id, TTL: ttl}))}
}

func scheduled(revision uint64) entry {
	return entry{metaBucket, []byte(scheduledKey), revisionKey(revision, 0, false)}
}

// database returns a snapshot file with the given entries.
func database(t *testing.T, entries ...entry) []byte {
	path := filepath.Join(t.TempDir(), "db")
	db := must(bolt.Open(path, 0o600, &bolt.Options{NoSync: true, NoGrowSync: true}))
	tx := must(db.Begin(true))
	must(tx.CreateBucket([]byte(metaBucket)))
	for _, e := range entries {
		require.NoError(t, must(tx.CreateBucketIfNotExists([]byte(e.bucket))).Put(e.key, e.value))
	}
	require.NoError(t, tx.Commit())
	require.NoError(t, db.Close())
	content := must(os.ReadFile(path))
	sum := sha256.Sum256(content)
	return append(content, sum[:]...)
}

func TestUnfinishedCompactionIsCompleted(t *testing.T) {
	s := must(load(t, database(t, scheduled(7),
		put("a", 2, 2, 1, 0), put("a", 2, 3, 2, 0), put("b", 4, 4, 1, 0), put("b", 0, 5, 0, 0), put("c", 6, 6, 1, 9), put("c", 6, 7, 2, 0)), 0))
	require.Equal(t, []kv.Pair{{Key: "a", CreateRevision: 2, ModRevision: 3, Version: 2}, {Key: "c", CreateRevision: 6, ModRevision: 7, Version: 2}},
		all(s, 7).Results[0].Pairs)
	require.Equal(t, kv.Compacted, all(s, 6).Outcome)
}

func TestAuthIsImportedWithoutASecret(t *testing.T) {
	file := database(t, put("a", 2, 2, 1, 0), entry{authBucket, []byte(authEnabledKey), []byte{1}},
		entry{userBucket, []byte("root"), must(proto.Marshal(&authpb.User{Name: []byte("root")}))})
	first := must(convert(t, file, 0))
	require.Equal(t, first.String(), must(convert(t, file, 0)).String(), "all members must get the same state")
	table, _, err := meta.ReadHeader(first)
	require.NoError(t, err)
	for _, want := range []string{"", "root"} {
		state := must(auth.Read(table))
		user, _ := state.Verify(state.Token("root", time.Now()))
		require.Equal(t, want, user)
		table = must(table.With(must(auth.ChooseSecret(table, ""))))
	}
}

func TestLimitsAreRaised(t *testing.T) {
	defer func(before kv.Limits) { kv.DefaultLimits = before }(kv.DefaultLimits)
	kv.DefaultLimits = kv.Limits{Total: 1 << 10, History: 1 << 10}
	large := entry{keyBucket, revisionKey(2, 0, false), must(proto.Marshal(
		&mvccpb.KeyValue{Key: []byte("a"), Value: make([]byte, 1<<20), CreateRevision: 2, ModRevision: 2, Version: 1}))}
	require.Equal(t, kv.Limits{Total: 2 << 20, History: 2 << 20}, must(load(t, database(t, large), 0)).Limits())
}

func TestBadFilesLeaveNoDirectory(t *testing.T) {
	a := put("a", 2, 2, 1, 0)
	good := database(t, a)
	flipped := slices.Clone(good)
	flipped[len(good)-1]++
	for want, content := range map[string][]byte{
		"empty, or not a regular file":        nil,
		"not an etcd snapshot, or truncated":  bytes.Repeat([]byte("text"), 10_000),
		`lacks the bucket "key"`:              database(t, lease(1, 5)),
		"truncated":                           good[:4*os.Getpagesize()],
		"set --skip-hash-check":               good[:len(good)-sha256.Size],
		"its SHA-256 is":                      flipped,
		`the storage version is "3.8.0"`:      database(t, a, entry{metaBucket, []byte(versionKey), []byte("3.8.0")}),
		"lease -1 has a negative ID":          database(t, a, lease(-1, 5)),
		"has a TTL of 9000000000 s":           database(t, a, lease(1, 9e9)),
		"lease 7, which does not exist":       database(t, put("a", 2, 2, 1, 7)),
		`revision 2 changes key "a" twice`:    database(t, a, put("a", 2, 2, 2, 0)),
		`cannot change key "a" to version 3`:  database(t, a, put("a", 2, 3, 3, 0)),
		"to version 1 after revision 2":       database(t, a, put("b", 4, 4, 1, 0)),
		"a change of revision 3 is malformed": database(t, a, entry{keyBucket, revisionKey(3, 0, false), []byte("x")}),
		`entry "ann" of bucket "authUsers"`:   database(t, a, entry{userBucket, []byte("ann"), nil}),
	} {
		dir := filepath.Join(t.TempDir(), "data")
		_, err := Restore(t.Context(), write(t, content), node(dir), Options{})
		require.ErrorContains(t, err, want)
		require.NoDirExists(t, dir, want)
	}
}

func node(dir string) replicated.Config {
	return replicated.Config{ID: 1, Dir: dir, Peers: replicated.Peers{1: "node1:1"}, SegmentBytes: 1 << 16}
}

// canceledAfter is a context that is canceled once it has been checked often enough.
type canceledAfter struct {
	context.Context
	checks *int
}

func (c canceledAfter) Value(any) any { return nil }

func (c canceledAfter) Err() error {
	if *c.checks--; *c.checks < 0 {
		return context.Canceled
	}
	return nil
}

func TestInterruptedRestoreCanBeRepeated(t *testing.T) {
	path, dir := write(t, database(t, scheduled(3), put("a", 2, 2, 1, 0), put("b", 3, 3, 1, 0))), t.TempDir()
	for checks := 0; ; checks++ {
		summary, err := Restore(canceledAfter{t.Context(), new(checks)}, path, node(dir), Options{})
		if err == nil {
			require.Greater(t, checks, 5)
			require.Equal(t, Summary{Revision: 3, Compacted: 3, Keys: 2}, summary)
			break
		}
		require.ErrorIs(t, err, context.Canceled)
		require.Empty(t, must(os.ReadDir(dir)))
	}
	_, err := Restore(t.Context(), path, node(dir), Options{})
	require.ErrorContains(t, err, "is not empty")
	require.NotEmpty(t, must(os.ReadDir(dir)))
}

// Without the checksum, a changed byte may go unnoticed. It must not cause a
// panic, or a state that the store rejects.
func TestCorruptionWithoutChecksum(t *testing.T) {
	good, r, refused := export(t, randomState(3)), rand.New(rand.NewPCG(1, 0)), 0
	for range 200 {
		content := slices.Clone(good)
		content[r.IntN(len(good)/os.Getpagesize())*os.Getpagesize()+r.IntN(200)] ^= 1 << r.IntN(8)
		if _, err := load(t, content, 0); err != nil {
			refused++
		}
	}
	require.Positive(t, refused)
}

// bbolt must find the pages consistent, also while it rebalances them.
func TestBboltCanEditAnExport(t *testing.T) {
	for _, keys := range []int{0, 1, 3, 4, 5, 17, 18, 19, 200} {
		s := kv.NewState()
		for i := range keys {
			s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put(fmt.Sprint(-i), strings.Repeat("x", i*i*i%9000))}}}.Encode())
		}
		s.Apply(0, kv.Command{Do: kv.Compact{Revision: 1 + s.Revision()/2}}.Encode())
		file := export(t, s)
		require.Equal(t, all(s, 0), all(must(load(t, file, 0)), 0))
		db := must(bolt.Open(write(t, file), 0, &bolt.Options{NoSync: true, NoGrowSync: true}))
		for left := keys; left >= 0; left-- {
			tx := must(db.Begin(true))
			require.NoError(t, <-tx.Check())
			bucket := tx.Bucket([]byte(keyBucket))
			require.Equal(t, left, bucket.Stats().KeyN)
			if last, _ := bucket.Cursor().Last(); last != nil {
				require.NoError(t, bucket.Delete(last))
			}
			require.NoError(t, tx.Commit())
		}
		require.NoError(t, db.Close())
	}
}

func TestExportStoresNoValuesOnDisk(t *testing.T) {
	s := kv.NewState()
	for _, key := range []string{"c", "b", "a"} {
		s.Apply(0, kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put(key, strings.Repeat("x", 10*runBytes))}}}.Encode())
	}
	s.Apply(0, kv.Command{Do: kv.Compact{Revision: s.Revision()}}.Encode())
	file := must(Export(t.Context(), filepath.Join(t.TempDir(), "missing"), quiet, &meta.Table{}, s.Snapshot().(Store)))
	defer file.Close()
	require.NoError(t, file.Stream(&bytes.Buffer{}))
}

// restored returns a data directory like etcdutl's, if term is 1.
func restored(t *testing.T, sub string, term uint64, entries ...entry) string {
	content := database(t, append(entries, entry{memberBucket, []byte("7"), []byte(`{"id":7,"name":"a"}`)},
		entry{metaBucket, []byte("term"), bigEndian(term)}, entry{metaBucket, []byte("consistent_index"), bigEndian(1)})...)
	dir := t.TempDir()
	require.NoError(t, os.MkdirAll(filepath.Dir(databaseIn(dir, sub)), 0o700))
	require.NoError(t, os.WriteFile(databaseIn(dir, sub), content[:len(content)-sha256.Size], 0o600))
	return dir
}

func TestAdopt(t *testing.T) {
	a := put("a", 2, 2, 1, 0)
	_, err := RestoredMembers(restored(t, etcdDir, 2, a))
	require.ErrorIs(t, err, ErrUsed)
	origin := func(dir string) string {
		for checks := 0; ; checks++ {
			require.Equal(t, []Member{{ID: 7, Name: "a"}}, must(RestoredMembers(dir)))
			summary, err := Adopt(canceledAfter{t.Context(), new(checks)}, node(dir))
			if err == nil {
				require.Equal(t, Summary{Revision: 2, Keys: 1}, summary)
				require.Empty(t, must(RestoredMembers(dir)))
				return must(host.ReadIdentity(must(disk.OS(dir)))).Origin
			}
			require.ErrorIs(t, err, context.Canceled)
		}
	}
	first := origin(restored(t, etcdDir, 1, a))
	require.Equal(t, first, origin(restored(t, importingDir, 1, a, entry{"cluster", []byte("other pages"), nil})))
	require.NotEqual(t, first, origin(restored(t, etcdDir, 1, put("b", 2, 2, 1, 0))))
}

func TestEtcdsFilesBesideANodesData(t *testing.T) {
	dir := restored(t, etcdDir, 1, put("a", 2, 2, 1, 0))
	must(Adopt(t.Context(), node(dir)))
	require.NoError(t, renameIn(dir, importedDir, importingDir)) // a crash before the last step
	require.NoError(t, CheckAdopted(dir))
	require.Empty(t, must(RestoredMembers(dir)))
	require.NoError(t, renameIn(dir, importedDir, etcdDir)) // an operator moves a restore in
	require.ErrorContains(t, CheckAdopted(dir), "move everything else away")
}
