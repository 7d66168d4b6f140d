package blob

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

const (
	wholeSuffix   = ".blob"
	partSuffix    = ".part"    // some parts have arrived
	writingSuffix = ".writing" // Create writes it
)

// ErrDamaged means that a blob's content does not match its handle.
var ErrDamaged = errors.New("the content does not match the checksum in its handle")

// Store keeps blobs in a directory. It is safe for concurrent use.
type Store struct {
	folder disk.Folder
	// written counts the blobs of Create. The number is part of their file
	// names.
	written atomic.Uint64

	mu       sync.Mutex // of what has arrived in part
	arriving map[machine.Blob]*arrival
}

// Open opens a store in a directory that nothing else uses. It removes
// uncommitted local blobs, and keeps partially received ones.
func Open(folder disk.Folder) (*Store, error) {
	names, err := folder.Names()
	if err != nil {
		return nil, fmt.Errorf("blob: open the directory: %w", err)
	}
	for _, name := range names {
		if !strings.HasSuffix(name, writingSuffix) {
			continue
		}
		if err := folder.Remove(name); err != nil {
			return nil, fmt.Errorf("blob: remove an unfinished blob: %w", err)
		}
	}
	return &Store{folder: folder, arriving: map[machine.Blob]*arrival{}}, nil
}

// Retain removes all blobs that are not in needed, including partially received
// ones. Open writers and readers are not affected.
func (s *Store) Retain(needed []machine.Blob) error {
	keep := map[string]bool{}
	for _, b := range needed {
		keep[nameOf(b)] = true
	}
	sched.Of(s.folder).Lock(&s.mu)
	defer s.mu.Unlock()
	// First, because a removal may fail midway. Later parts must not go to a file
	// that has been removed.
	for b, a := range s.arriving {
		if !keep[nameOf(b)] {
			_ = a.file.Close() // its parts are synced
			delete(s.arriving, b)
		}
	}
	names, err := s.folder.Names()
	if err != nil {
		return fmt.Errorf("blob: list the blobs: %w", err)
	}
	removed := false
	for _, name := range names {
		if base, ok := blobOf(name); !ok || keep[base] {
			continue
		}
		if err := s.folder.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return fmt.Errorf("blob: remove a blob that is not needed: %w", err)
		}
		removed = true
	}
	if !removed {
		return nil
	}
	if err := s.folder.Sync(); err != nil {
		return fmt.Errorf("blob: sync the directory: %w", err)
	}
	return nil
}

// nameOf returns the name of the blob's file, without its suffix.
func nameOf(b machine.Blob) string {
	return fmt.Sprintf("%016x-%016x-%x", b.Index, b.Handle, b.Size)
}

// handleOf makes a handle of a SHA-256 hash.
func handleOf(sum []byte) uint64 { return binary.BigEndian.Uint64(sum) }
