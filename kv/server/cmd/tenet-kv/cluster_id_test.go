package main

import (
	"archive/zip"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// Each member.zip is the data directory that a release's program has written with
// these flags, after a put of "key". cluster-id.txt is the ID that it
// reported. Those since 234cdcbd were killed. TestReleasedData of package server
// covers "serve" of d16ed477 and 234cdcbd.
func TestClusterIDSurvivesAnUpgrade(t *testing.T) {
	for release, flags := range map[string]string{
		"20c9781":   "serve --listen 127.0.0.1:0 --client-listen 127.0.0.1:0 --election-timeout 100ms --dir",
		"d16ed477":  "--listen-peer-urls http://127.0.0.1:0 --initial-advertise-peer-urls http://127.0.0.1:0 --listen-client-urls http://127.0.0.1:0 --election-timeout 100 --data-dir",
		"81f45b62":  "serve --listen 127.0.0.1:0 --client-listen 127.0.0.1:0 --election-timeout 100ms --dir",
		"234cdcbd":  "--listen-peer-urls http://127.0.0.1:0 --initial-advertise-peer-urls http://127.0.0.1:0 --listen-client-urls http://127.0.0.1:0 --election-timeout 100 --data-dir",
		"dd5ee4ed":  "serve --listen 127.0.0.1:0 --client-listen 127.0.0.1:0 --election-timeout 100ms --dir",
		"15c13a1f2": "serve --listen 127.0.0.1:0 --client-listen 127.0.0.1:0 --election-timeout 100ms --dir",
	} {
		dir := t.TempDir()
		fixtures := filepath.Join("..", "..", "testdata", release)
		clusterID, err := os.ReadFile(filepath.Join(fixtures, "cluster-id.txt"))
		require.NoError(t, err)
		archive, err := zip.OpenReader(filepath.Join(fixtures, "member.zip"))
		require.NoError(t, err)
		require.NoError(t, os.CopyFS(dir, archive))
		require.NoError(t, archive.Close())
		for _, start := range []string{"upgrade", "restart"} {
			t.Run(release+"/"+start, func(t *testing.T) {
				_, address, _ := strings.Cut(background(t, append(strings.Fields(flags), dir)...)(), " at ")
				conn, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, Logger: zap.NewNop()})
				require.NoError(t, err)
				defer func() { _ = conn.Close() }()
				got, err := conn.Get(t.Context(), "key")
				require.NoError(t, err)
				require.Len(t, got.Kvs, 1)
				require.Equal(t, strings.TrimSpace(string(clusterID)), fmt.Sprint(got.Header.ClusterId))
			})
		}
	}
}
