//go:build extended && unix

package main

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func term(n raft.Term) []machine.Record { return []machine.Record{raft.HardState{Term: n}} }

func fileAt(path string) *stateFile {
	return &stateFile{path: path, identity: "node", storage: &raft.Storage{}}
}

func fileInTerm1(t *testing.T) *stateFile {
	f := fileAt(filepath.Join(t.TempDir(), "map"))
	f.snapshot = "a=1"
	require.NoError(t, f.write(term(1)))
	return f
}

func contentOf(t *testing.T, path string) []byte {
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	return content
}

// afterSync calls f after each sync, until the returned function is called.
func afterSync(f func(*os.File)) (undo func()) {
	fsync = func(file *os.File) error {
		err := file.Sync()
		f(file)
		return err
	}
	return func() { fsync = (*os.File).Sync }
}

func TestCorruptionIsRefused(t *testing.T) {
	path := fileInTerm1(t).path
	content := contentOf(t, path)
	for i := range content {
		flipped := slices.Clone(content)
		flipped[i] ^= 1
		zeroed := append(slices.Clone(content[:i]), make([]byte, len(content)-i)...)
		for _, damaged := range [][]byte{flipped, zeroed, content[:i]} {
			require.NoError(t, os.WriteFile(path, damaged, 0o600))
			require.ErrorContains(t, fileAt(path).load(raft.Codec{}), "is corrupt", "at byte %d", i)
		}
	}
}

// Killing a process cannot show a missing sync, because the page cache survives.
func TestAWriteSyncsBeforeAndAfterItsRename(t *testing.T) {
	f := fileInTerm1(t)
	old := contentOf(t, f.path)
	var synced []string
	var visible [][]byte
	var temporary []byte
	defer afterSync(func(file *os.File) {
		synced = append(synced, file.Name())
		visible = append(visible, contentOf(t, f.path))
		if file.Name() == f.path+".new" {
			temporary = contentOf(t, file.Name())
		}
	})()
	require.NoError(t, f.write(term(2)))

	written := contentOf(t, f.path)
	require.NotEqual(t, old, written)
	require.Equal(t, []string{f.path + ".new", filepath.Dir(f.path)}, synced)
	require.Equal(t, [][]byte{old, written}, visible)
	require.Equal(t, written, temporary)
}

func TestAStartIgnoresAnUnfinishedWriteAndSyncsWhatItFinds(t *testing.T) {
	path := fileInTerm1(t).path
	require.NoError(t, os.WriteFile(path+".new", make([]byte, 4096), 0o600))
	var synced []string
	defer afterSync(func(file *os.File) { synced = append(synced, file.Name()) })()
	for range 2 { // the second start reads what the first has written
		f := fileAt(path)
		require.NoError(t, f.load(raft.Codec{}))
		require.EqualValues(t, 1, f.storage.(*raft.Storage).Term())
		require.Equal(t, "a=1", f.snapshot)
		require.Contains(t, synced, filepath.Dir(path))
	}
}

func TestAFailedSyncLeavesTheOldFile(t *testing.T) {
	f := fileInTerm1(t)
	old := contentOf(t, f.path)
	failure := errors.New("disk failure")
	fsync = func(*os.File) error { return failure }
	defer func() { fsync = (*os.File).Sync }()
	require.ErrorIs(t, f.write(term(2)), failure)
	require.Equal(t, old, contentOf(t, f.path))
}
