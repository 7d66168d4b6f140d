package host_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/private"
)

// errors.Is takes the ErrClosed of any service for that of the host.
func TestAFailureByAClosedServiceIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h, g, _ := start(t, config(transporttest.NewLocal(1), disktest.New(1).Folder(), 1), 1)
		failure := fmt.Errorf("commit: %w", outcome.Closed("replicated: closed"))
		g.Fail(failure)
		require.ErrorIs(t, h.Close(), failure)
	})
}

// The first start fails after it has renamed IDENTITY, and the second after it has
// begun the log. A power loss must not leave that log without its identity.
func TestAStartDoesNotBuildOnAnUnsyncedIdentity(t *testing.T) {
	for seed := range uint64(10) {
		d := disktest.New(seed)
		open := func() (*host.Host, error) {
			return host.Open(host.Config{ID: 1, Cluster: "c", Folder: d.Folder(), SegmentBytes: 1024})
		}
		for _, failing := range []string{"IDENTITY.copy.new", "IDENTITY.new"} {
			d.FailWrite(failing)
			_, err := open()
			require.Error(t, err)
			d.Kill()
		}
		d.Crash()
		h, err := open()
		require.NoError(t, err)
		require.NoError(t, h.Close())
	}
}

func TestAFailedWriteShowsAmongTheProblems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := disktest.New(1)
		h, _, _ := start(t, config(transporttest.NewLocal(1), d.Folder(), 1), 1)
		dir, err := h.Internal(private.Key{}).GroupDir(1)
		require.NoError(t, err)
		file, err := dir.Create("journal")
		require.NoError(t, err)

		d.FailWrite("journal")
		_, err = file.WriteAt([]byte("data"), 0)
		require.Error(t, err)
		require.Regexp(t, "could not write .*journal", h.Problems())
		require.NoError(t, file.Sync())
		require.Empty(t, h.Problems())
		require.NoError(t, file.Close())
		require.NoError(t, h.Close())
	})
}
