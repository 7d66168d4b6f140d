package group_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/counter/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

// If the copy counted, its lower share would replace the one that its peers have.
func TestANodeOnAnOldCopyOfItsDiskDoesNotCount(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newCluster(t, group.Config{})
		addAndStop := func(amount int64) {
			require.NoError(t, s.nodes[3].Add(t.Context(), amount))
			time.Sleep(5 * time.Second) // virtual: its peers merge the update
			require.NoError(t, s.hosts[3].Close())
		}
		addAndStop(1)
		oldCopy, err := corrupt.Read(s.disks[3].Folder())
		require.NoError(t, err)
		s.start(t, 3, group.Config{})
		addAndStop(1000)

		s.disks[3] = disktest.New(3)
		require.NoError(t, oldCopy.Write(s.disks[3].Folder()))
		s.hosts[3], err = host.Open(s.config(3))
		require.NoError(t, err)
		_, err = group.Start(s.hosts[3], group.Config{})
		require.ErrorContains(t, err, "old copy")

		time.Sleep(time.Minute)
		s.requireValues(t, 1001, 1001)
	})
}
