package markers_test

import (
	"io/fs"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/markers"
	"github.com/tenet-go/tenet/internal/metafile"
)

func TestEachEndedQuarantineHasItsOwnText(t *testing.T) {
	g := markers.Group{Dir: disktest.New(1).Folder(), ID: 7}
	texts := map[string]bool{}
	for range 2 {
		require.NoError(t, g.Quarantine("diverged"))
		reason, err := g.Quarantined()
		require.NoError(t, err)
		require.Equal(t, "the file QUARANTINE-7 reports: diverged", reason)

		require.NoError(t, g.EndQuarantine(nil))
		reason, err = g.Quarantined()
		require.NoError(t, err)
		require.Empty(t, reason)
		text, err := g.Discarded()
		require.NoError(t, err)
		require.Contains(t, text, "diverged")
		texts[text] = true
	}
	require.Len(t, texts, 2)
}

func TestAnUnreadableMarkerCountsAsIncomplete(t *testing.T) {
	g := markers.Group{Dir: disktest.New(1).Folder(), ID: 7}
	require.False(t, isIncomplete(t, g))
	require.NoError(t, metafile.WritePlain(g.Dir, "INCOMPLETE-7", []byte("{")))
	require.True(t, isIncomplete(t, g))
	require.NoError(t, g.RemoveAll())
	require.False(t, isIncomplete(t, g))
}

func isIncomplete(t *testing.T, g markers.Group) bool {
	t.Helper()
	incomplete, err := g.Incomplete()
	require.NoError(t, err)
	return incomplete
}

// unopenable is a directory in which each open fails, even that of a missing file.
type unopenable struct{ disk.Folder }

func (unopenable) Open(name string) (disk.File, error) {
	return nil, &fs.PathError{Op: "open", Path: name, Err: syscall.EMFILE}
}

// A node overwrites a database that is marked as incomplete.
func TestAFailedOpenIsNoMarker(t *testing.T) {
	g := markers.Group{Dir: unopenable{disktest.New(1).Folder()}, ID: 1}
	require.False(t, isIncomplete(t, g))
	require.NoError(t, g.SetIncomplete(true))
	require.True(t, isIncomplete(t, g))
}
