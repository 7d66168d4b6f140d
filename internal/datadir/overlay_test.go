package datadir

import (
	"io"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
)

func content(t *testing.T, folder disk.Folder, name string) string {
	file, err := folder.Open(name)
	require.NoError(t, err)
	b := []byte("left from an earlier use")
	n, err := file.ReadAt(b, 0)
	require.ErrorIs(t, err, io.EOF)
	return string(b[:n])
}

func writeAt(t *testing.T, file disk.File, offset int64, text string) {
	_, err := file.WriteAt([]byte(text), offset)
	require.NoError(t, err)
}

// The write-ahead log reads what it has repaired.
func TestAnOverlayShowsItsChangesAndLeavesTheBase(t *testing.T) {
	base := disktest.New(1).Folder()
	file, err := base.Create("a")
	require.NoError(t, err)
	writeAt(t, file, 0, "abcde")
	overlay, err := NewOverlay(base)
	require.NoError(t, err)
	defer overlay.Close()

	require.NoError(t, overlay.Rename("a", "b"))
	file, err = overlay.Open("b")
	require.NoError(t, err)
	writeAt(t, file, 1, "XXX")
	writeAt(t, file, 3, "Y")
	writeAt(t, file, 6, "Z")
	require.Equal(t, "aXXYe\x00Z", content(t, overlay, "b"))
	middle := make([]byte, 3)
	_, err = file.ReadAt(middle, 2)
	require.NoError(t, err)
	require.Equal(t, "XYe", string(middle))

	_, err = overlay.Open("a")
	require.ErrorIs(t, err, fs.ErrNotExist)
	require.NoError(t, overlay.Remove("b"))
	require.Equal(t, "abcde", content(t, base, "a"))
}
