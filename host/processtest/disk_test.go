package processtest

import (
	"math/rand/v2"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
)

func openVolatile(t *testing.T, dir string, space int64) (*volatile, *atomic.Int64) {
	t.Helper()
	folder, err := disk.OS(dir)
	require.NoError(t, err)
	left := &atomic.Int64{}
	left.Store(space)
	return newVolatile(folder, left), left
}

func contentOf(t *testing.T, f disk.Folder, name string) []byte {
	t.Helper()
	file, err := f.Open(name)
	require.NoError(t, err)
	defer func() { _ = file.Close() }()
	size, err := file.Size()
	require.NoError(t, err)
	b := make([]byte, size)
	n, err := file.ReadAt(b, 0)
	if n < len(b) {
		require.NoError(t, err)
	}
	return b
}

// TestUnsyncedWritesAreLost compares a file with what was written, as its process
// sees it, and as the next one does.
func TestUnsyncedWritesAreLost(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	lost := 0
	for range 50 {
		dir := t.TempDir()
		v, _ := openVolatile(t, dir, unlimited)
		f, err := v.Create("a")
		require.NoError(t, err)
		var now, synced []byte
		for range 20 {
			b := make([]byte, 1+random.IntN(1500))
			for i := range b {
				b[i] = byte(1 + random.IntN(255))
			}
			at := random.IntN(len(now) + 100)
			now = append(now, make([]byte, max(0, at+len(b)-len(now)))...)
			copy(now[at:], b)
			_, err := f.WriteAt(b, int64(at))
			require.NoError(t, err)
			require.Equal(t, now, contentOf(t, v, "a"))
			if random.IntN(4) == 0 {
				require.NoError(t, f.Sync())
				synced = append([]byte(nil), now...)
				after, _ := openVolatile(t, dir, unlimited)
				require.Equal(t, synced, contentOf(t, after, "a"))
			}
		}
		after, _ := openVolatile(t, dir, unlimited)
		if string(contentOf(t, after, "a")) != string(now) {
			lost++
		}
		require.NoError(t, f.Close())
	}
	require.Greater(t, lost, 25, "most of the files were written to since the last sync")
}

func TestFullDisk(t *testing.T) {
	v, left := openVolatile(t, t.TempDir(), 10)
	f, err := v.Create("a") // takes 1
	require.NoError(t, err)
	defer func() { _ = f.Close() }()
	_, err = f.WriteAt(make([]byte, 9), 0)
	require.NoError(t, err)
	_, err = f.WriteAt([]byte{1}, 0)
	require.ErrorIs(t, err, syscall.ENOSPC)
	_, err = v.Create("b")
	require.ErrorIs(t, err, syscall.ENOSPC)
	left.Store(unlimited)
	_, err = f.WriteAt([]byte{1}, 0)
	require.NoError(t, err)
}

// slowFile calls a function instead of syncing.
type slowFile struct {
	disk.File
	meanwhile func()
}

func (f slowFile) Sync() error {
	f.meanwhile()
	return nil
}

func TestASyncCoversWhatPrecedesIt(t *testing.T) {
	for writesFirst, meanwhile := range map[bool]string{false: "", true: "\x00before"} {
		v, _ := openVolatile(t, t.TempDir(), unlimited)
		f, err := v.Create("a")
		require.NoError(t, err)
		c := v.files["a"]
		t.Cleanup(func() { _ = c.File.Close() })
		c.File = slowFile{c.File, func() {
			require.Equal(t, meanwhile, string(contentOf(t, v.Folder, "a")), "the sync has not returned")
			_, err := f.WriteAt([]byte("during"), 1)
			require.NoError(t, err)
		}}
		_, err = f.WriteAt([]byte("before"), 1) // within a sector, so never written early
		require.NoError(t, err)
		require.NoError(t, c.sync(writesFirst))
		require.Equal(t, "\x00before", string(contentOf(t, v.Folder, "a")))
		require.Equal(t, "\x00during", string(contentOf(t, v, "a")))
	}
}
