package blob_test

import (
	"bytes"
	"io"
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

func make1(t *testing.T, s *blob.Store, index uint64, data []byte) machine.Blob {
	w, err := s.Create()
	require.NoError(t, err)
	_, err = io.Copy(w, bytes.NewReader(data))
	require.NoError(t, err)
	b, err := w.Commit(index)
	require.NoError(t, err)
	return b
}

func TestOnTheRealDisk(t *testing.T) {
	folder, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	there, err := folder.Sub("there")
	require.NoError(t, err)
	s, err := blob.Open(folder)
	require.NoError(t, err)
	data := bytes.Repeat([]byte("0123456789"), 300_000)
	b := make1(t, s, 5, data)
	r, err := s.Open(b)
	require.NoError(t, err)

	other, err := blob.Open(there)
	require.NoError(t, err)
	const part = 1 << 20
	for at := 0; at < len(data); at += part {
		piece := data[at:min(at+part, len(data))]
		p := machine.Part{Blob: b, Offset: uint64(at), Length: uint64(len(piece))}
		require.NoError(t, other.WritePart(p, piece))
		require.NoError(t, other.WritePart(p, piece), "again")
	}
	copied, err := other.Open(b)
	require.NoError(t, err)
	got, err := io.ReadAll(copied)
	require.NoError(t, err)
	require.True(t, bytes.Equal(data, got))
	require.NoError(t, copied.Close())

	require.NoError(t, s.Retain(nil))
	_, err = s.Open(b)
	require.ErrorIs(t, err, fs.ErrNotExist)
	got, err = io.ReadAll(r)
	require.NoError(t, err)
	require.True(t, bytes.Equal(data, got))
	require.NoError(t, r.Close())
}

// renameOnly is a directory whose syncs fail once a file is renamed.
type renameOnly struct {
	disk.Folder
	simulated *disktest.Disk
}

func (r renameOnly) Rename(from, to string) error {
	r.simulated.FailSync(".")
	return r.Folder.Rename(from, to)
}

func TestALastPartThatComesAgainMakesTheNameDurable(t *testing.T) {
	sender, err := blob.Open(disktest.New(0).Folder())
	require.NoError(t, err)
	data := []byte("state")
	part := machine.Part{Blob: make1(t, sender, 1, data), Length: uint64(len(data))}
	for seed := range uint64(10) {
		d := disktest.New(seed)
		s, err := blob.Open(renameOnly{d.Folder(), d})
		require.NoError(t, err)
		require.Error(t, s.WritePart(part, data))
		require.NoError(t, s.WritePart(part, data))
		d.Crash()
		s, err = blob.Open(d.Folder())
		require.NoError(t, err)
		_, err = s.Open(part.Blob)
		require.NoError(t, err)
	}
}

type noRename struct{ disk.Folder }

func (noRename) Rename(_, _ string) error { return fs.ErrPermission }

func TestACommitWhoseRenameFailsLeavesNoFile(t *testing.T) {
	folder := disktest.New(1).Folder()
	s, err := blob.Open(noRename{folder})
	require.NoError(t, err)
	w, err := s.Create()
	require.NoError(t, err)
	_, err = w.Commit(1)
	require.ErrorIs(t, err, fs.ErrPermission)
	names, err := folder.Names()
	require.NoError(t, err)
	require.Empty(t, names)
}

// removesOnce is a directory in which only the first removal succeeds.
type removesOnce struct {
	disk.Folder
	removed bool
}

func (r *removesOnce) Remove(name string) error {
	if r.removed {
		return fs.ErrPermission
	}
	r.removed = true
	return r.Folder.Remove(name)
}

func TestAPartIsStoredAfterACleanUpThatFailedMidway(t *testing.T) {
	source, err := blob.Open(disktest.New(1).Folder())
	require.NoError(t, err)
	s, err := blob.Open(&removesOnce{Folder: disktest.New(2).Folder()})
	require.NoError(t, err)
	data := []byte("ab")
	blobs := []machine.Blob{make1(t, source, 1, data), make1(t, source, 2, data)}
	write := func(b machine.Blob, at uint64) {
		require.NoError(t, s.WritePart(machine.Part{Blob: b, Offset: at, Length: 1}, data[at:at+1]))
	}
	for _, b := range blobs {
		write(b, 0)
	}
	require.ErrorIs(t, s.Retain(nil), fs.ErrPermission)

	for _, b := range blobs {
		write(b, 0)
		write(b, 1)
		r, err := s.Open(b)
		require.NoError(t, err)
		require.NoError(t, r.Close())
	}
}
