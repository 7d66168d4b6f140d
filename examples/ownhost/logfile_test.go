//go:build extended && unix

package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func term(n raft.Term) []machine.Record { return []machine.Record{raft.HardState{Term: n}} }

// openContent opens a log file with the given bytes.
func openContent(t *testing.T, content []byte) (*logFile, error) {
	path := filepath.Join(t.TempDir(), "map.log")
	require.NoError(t, os.WriteFile(path, content, 0o600))
	return openPath(t, path)
}

func openPath(t *testing.T, path string) (*logFile, error) {
	l, err := openLog(path, "node", &raft.Storage{}, raft.Codec{})
	if err == nil {
		t.Cleanup(func() { require.NoError(t, l.file.Close()) })
	}
	return l, err
}

// logInTerm1 returns an open log and the bytes of its file.
func logInTerm1(t *testing.T) (*logFile, []byte) {
	path := filepath.Join(t.TempDir(), "map.log")
	require.NoError(t, createLog(path, "node"))
	l, err := openPath(t, path)
	require.NoError(t, err)
	require.NoError(t, l.write(term(1)))
	return l, contentOf(t, path)
}

func contentOf(t *testing.T, path string) []byte {
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	return content
}

func TestCorruptionIsRefused(t *testing.T) {
	_, content := logInTerm1(t)
	for i := range content {
		flipped := slices.Clone(content)
		flipped[i] ^= 1
		zeroed := append(slices.Clone(content[:i]), make([]byte, len(content)-i)...)
		for _, damaged := range [][]byte{flipped, zeroed, content[:i]} {
			if slices.Equal(damaged, content) {
				continue // the last bytes were zeros
			}
			_, err := openContent(t, damaged)
			require.ErrorContains(t, err, "is corrupt", "at byte %d", i)
		}
	}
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

// survivors returns what a power failure could leave of a file whose content has
// changed since its last sync. The header is old or new. Independently, the added
// bytes are missing, torn, zeroed or whole.
func survivors(synced, written []byte) (all [][]byte) {
	added := written[len(synced):]
	for _, header := range [][]byte{synced[:headerSize], written[:headerSize]} {
		for _, tail := range [][]byte{nil, added[:len(added)/2], make([]byte, len(added)), added} {
			all = append(all, slices.Concat(header, synced[headerSize:], tail))
		}
	}
	return all
}

// Killing a process cannot show a missing sync, because the page cache survives.
func TestPowerFailureDuringAWrite(t *testing.T) {
	l, synced := logInTerm1(t)
	var during [][]byte
	undo := afterSync(func(*os.File) {
		written := contentOf(t, l.path)
		during = append(during, survivors(synced, written)...)
		synced = written
	})
	err := l.write(term(2))
	undo()
	require.NoError(t, err)
	after := survivors(synced, contentOf(t, l.path))

	recoveredTerms := func(contents [][]byte) []raft.Term {
		var terms []raft.Term
		for _, content := range contents {
			recovered, err := openContent(t, content)
			require.NoError(t, err)
			terms = append(terms, recovered.storage.(*raft.Storage).Term())
			// A torn tail must not hide a later write.
			require.NoError(t, recovered.write(term(3)))
			again, err := openPath(t, recovered.path)
			require.NoError(t, err)
			require.EqualValues(t, 3, again.storage.(*raft.Storage).Term())
		}
		slices.Sort(terms)
		return slices.Compact(terms)
	}
	require.Equal(t, []raft.Term{1, 2}, recoveredTerms(during), "during the write")
	require.Equal(t, []raft.Term{2}, recoveredTerms(after), "after the write")
}

func TestAReplacementIsSyncedBeforeAndAfterItsRename(t *testing.T) {
	l, _ := logInTerm1(t)
	var beforeRename []byte
	var afterRename []string
	defer afterSync(func(f *os.File) {
		if content, err := os.ReadFile(l.path + ".new"); err == nil {
			beforeRename = content
		} else {
			afterRename = append(afterRename, f.Name())
		}
	})()
	install := raft.Install{Snapshot: raft.SnapshotMeta{Index: 5, Term: 1, Handle: handleOf(nil)}}
	require.NoError(t, l.write([]machine.Record{install}))
	require.Equal(t, contentOf(t, l.path), beforeRename)
	require.Contains(t, afterRename, filepath.Dir(l.path))
}
