package server_test

// TestWriteFixtures in internal/selftest/released compiles this file with the code of the
// releases since 234cdcbd.

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/kv/server/internal/peertls"
)

// TestWritePeerSchemes saves what a member knows halfway through a move to TLS.
func TestWritePeerSchemes(t *testing.T) {
	f := newFixture(t, thisRelease)
	network := peertls.New(nil, true, nil)
	require.True(t, network.Follow([]string{"https://node1:2380"}, [][]string{{"https://node2:2380"}, {"http://node3:2380"}}))
	require.NoError(t, network.Store(must(disk.OS(f.config.Node.Dir))))
	f.saveDirectory("schemes.zip")
}
