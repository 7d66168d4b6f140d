package blob

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
)

// A blob goes to the disk in steps. One sync of all bytes would delay the syncs of
// a log on the same disk.
const (
	// syncBytes is how many bytes are written at most without a sync.
	syncBytes = 1 << 20
	// A write-back costs much less than a sync, because it needs no commit of the file
	// system's journal. Where it is available, the steps are smaller, and syncs are rare.
	// They are still needed, because some file systems, such as ZFS, ignore write-backs.
	writeBackBytes = 256 << 10
	rareSyncBytes  = 8 << 20
)

// errFinished is the error of a Writer after Commit or Abort.
var errFinished = errors.New("blob: the writer is finished")

// Writer writes a blob. It is not safe for concurrent use.
type Writer struct {
	store    *Store
	name     string
	file     disk.File
	hash     hash.Hash
	size     int64
	unsynced int
	note     string
	err      error

	// syncEvery is syncBytes or rareSyncBytes.
	syncEvery int
	// writeBack is nil if the file has none. writtenBack is where the last one ended.
	// It is a pointer, because a function would keep a Writer from being comparable.
	writeBack   *writeBack
	writtenBack int64
}

// writeBack passes a range of a file to the disk, and waits for it. The range is not
// durable afterwards.
type writeBack func(offset, length int64) error

// Create starts a blob, which Commit completes. A crash or Abort removes it.
func (s *Store) Create() (*Writer, error) {
	name := fmt.Sprintf("%d%s", s.written.Add(1), writingSuffix)
	file, err := s.folder.Create(name)
	if err != nil {
		return nil, fmt.Errorf("blob: create: %w", err)
	}
	w := &Writer{store: s, name: name, file: file, hash: sha256.New(), syncEvery: syncBytes}
	if back := writeBackOf(file); back != nil {
		w.writeBack = &back
		w.syncEvery = rareSyncBytes
	}
	return w, nil
}

// Write appends bytes. After an error nothing can be written or committed.
func (w *Writer) Write(b []byte) (int, error) {
	if w.err != nil {
		return 0, w.err
	}
	n, err := w.file.WriteAt(b, w.size)
	w.hash.Write(b[:n])
	w.size += int64(n)
	w.unsynced += n
	if err == nil && w.unsynced >= w.syncEvery {
		err = w.file.Sync()
		w.unsynced = 0
	}
	if err == nil {
		err = w.writeBackSteps()
	}
	if err != nil {
		w.err = fmt.Errorf("blob: write: %w", err)
	}
	return n, w.err
}

// writeBackSteps writes back the steps that are complete. A page that is still being
// filled would be written twice.
func (w *Writer) writeBackSteps() error {
	begin := w.writtenBack
	end := w.size - w.size%writeBackBytes
	if w.writeBack == nil || end == begin {
		return nil
	}
	w.writtenBack = end
	return (*w.writeBack)(begin, end-begin)
}

// Commit makes the blob durable and gives it its name. The blob stays until
// Retain is called without it. If Commit fails, there is no blob.
func (w *Writer) Commit(index uint64) (machine.Blob, error) {
	b := machine.Blob{Index: index, Handle: handleOf(w.hash.Sum(nil)), Size: uint64(w.size)}
	err := w.err
	if err == nil {
		err = w.file.Sync() // before it has its name
	}
	if err != nil {
		w.Abort()
		return machine.Blob{}, fmt.Errorf("blob: commit: %w", err)
	}
	w.err = errFinished
	err = errors.Join(w.file.Close(), w.writeNote(b))
	if err == nil {
		err = w.store.folder.Rename(w.name, nameOf(b)+wholeSuffix)
	}
	if err == nil {
		err = w.store.folder.Sync()
	}
	if err != nil {
		_ = w.store.folder.Remove(w.name) // if it was renamed, Retain removes it
		return machine.Blob{}, fmt.Errorf("blob: commit: %w", err)
	}
	return b, nil
}

// Abort discards the blob, unless it is committed.
func (w *Writer) Abort() {
	if errors.Is(w.err, errFinished) {
		return
	}
	w.err = errFinished
	_ = w.file.Close()
	_ = w.store.folder.Remove(w.name) // otherwise Open removes it
}
