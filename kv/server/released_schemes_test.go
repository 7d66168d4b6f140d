package server_test

import (
	"archive/zip"
	"os"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
)

// The fixture is of node 1. It and node 2 have moved to https, and node 3 has not.
func TestReleasedDataOnPeerSchemes(t *testing.T) {
	for _, release := range []string{"234cdcbd", "dd5ee4ed", "15c13a1f2"} {
		t.Run(release, func(t *testing.T) {
			f := newFixture(t, release)
			archive := must(zip.OpenReader(f.path("schemes.zip")))
			require.NoError(t, os.CopyFS(f.config.Node.Dir, archive))
			require.NoError(t, archive.Close())

			// The flags list the peers with the opposite schemes.
			peerFlags := [][]string{{"http://node2:2380"}, {"https://node3:2380"}}
			peerSchemes := func(own string) []string {
				network := peertls.New(nil, own == "https", nil)
				require.NoError(t, network.Load(must(disk.OS(f.config.Node.Dir)), []string{own + "://node1:2380"}, peerFlags))
				return []string{network.Scheme("node2:2380"), network.Scheme("node3:2380")}
			}
			require.Equal(t, []string{"https", "http"}, peerSchemes("https"))
			require.Equal(t, []string{"http", "https"}, peerSchemes("http"), "a member that has left TLS since follows its flags")
		})
	}
}
