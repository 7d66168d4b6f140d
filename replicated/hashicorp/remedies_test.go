package hashicorp_test

import (
	"log/slog"
	"slices"
	"strings"
	"testing"

	"github.com/hashicorp/raft"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
)

// This test belongs to the table in internal/selftest/remedies, which cannot import this module.
func TestTheRemediesForAStoreThatIsAhead(t *testing.T) {
	// startOnOldCopy returns the current disk, and the commands that the copy has.
	startOnOldCopy := func(t *testing.T, a *diarist) (current *disktest.Disk, copied []string) {
		a.write(5)
		copied = slices.Clone(a.written)
		old := a.disk.Folder().(interface{ Fork(uint64) *disktest.Disk }).Fork(1)
		a.write(5)
		require.NoError(t, a.Snapshot().Error())
		a.stop()
		current, a.disk = a.disk, old

		var log strings.Builder
		a.config.Node.Logger = slog.New(slog.NewTextHandler(&log, nil))
		a.start()
		settle()
		require.Equal(t, raft.Shutdown, a.State())
		a.stop()
		require.Contains(t, log.String(), "correct the paths, or empty the store to drop those commands")
		a.config.Node.Logger = slog.New(slog.DiscardHandler)
		return current, copied
	}

	for name, story := range map[string]func(*testing.T, *diarist){
		"the paths are corrected": func(t *testing.T, a *diarist) {
			a.disk, _ = startOnOldCopy(t, a)
		},
		"the store is emptied": func(t *testing.T, a *diarist) {
			_, a.written = startOnOldCopy(t, a)
			a.emptyStore()
		},
		// After a power loss, the store is ahead of the node's snapshot, but not of its log.
		"harmless": func(t *testing.T, a *diarist) {
			a.write(5)
			require.NoError(t, a.Snapshot().Error())
			a.disk.Crash()
			a.stop()
		},
	} {
		t.Run(name, func(t *testing.T) {
			runDiarists(t, func(t *testing.T, a, b *diarist) {
				story(t, a)
				a.start()
				settle()
				a.write(5)
				require.Equal(t, a.written, a.fsm.all())

				a.restart()
				b.start()
				require.NoError(t, a.AddVoter(b.ID, b.Address, 0, 0).Error())
				a.write(1)
				settle()
				for _, d := range []*diarist{a, b} {
					require.Equal(t, a.written, d.fsm.all())
					status, err := d.Node().Status()
					require.NoError(t, err)
					require.Empty(t, status.Problems())
				}
			})
		})
	}
}
