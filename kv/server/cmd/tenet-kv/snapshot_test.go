package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/snapshot"
	"go.uber.org/zap"
)

func TestSnapshotSaveAndRestore(t *testing.T) {
	serve := func(dir string) string {
		served := background(t, "serve", "--dir", dir, "--listen=127.0.0.1:0", "--client-listen=127.0.0.1:0", "--election-timeout=100ms")
		_, address, _ := strings.Cut(served(), " at ")
		return address
	}
	file, dir := filepath.Join(t.TempDir(), "file"), filepath.Join(t.TempDir(), "data")
	expect := func(wantCode int, want, line string) {
		code, out := output(t.Context(), strings.Fields(strings.NewReplacer("FILE", file, "DIR", dir).Replace(line))...)
		require.Contains(t, out, want)
		require.Equal(t, wantCode, code, out)
	}
	first := serve(t.TempDir())
	expect(0, "revision 2", "put a 1 --endpoints "+first)
	expect(0, "revision 3", "put a 2 --endpoints "+first)
	_, err := snapshot.SaveWithVersion(t.Context(), zap.NewNop(), clientv3.Config{Endpoints: []string{first}}, file)
	require.NoError(t, err)

	expect(2, "must be set together", "snapshot restore FILE --dir DIR --bump-revision 5")
	expect(2, "cannot be combined", "snapshot restore FILE --dir DIR --name a")
	expect(2, "--id is 2", "snapshot restore FILE --dir DIR --id 2 --peers 1=a:1")
	expect(2, "has no member", "snapshot restore FILE --data-dir DIR --initial-cluster a=http://a:1")
	require.NoDirExists(t, dir)
	expect(0, "revision 3, compacted at 0, 1 keys", "snapshot restore FILE --dir DIR --peers 1=127.0.0.1:0 --id 1 --keep-revision")
	second := serve(dir)
	expect(0, "2\ta\t1\n", "get -l a --revision 2 --endpoints "+second)
	expect(0, "revision 4\n", "put a 3 --endpoints "+second)
}
