package checkpoint

import (
	"cmp"
	"context"
	"errors"
	"io"
	"io/fs"
	"math"
	"slices"

	"github.com/tenet-go/tenet/host/disk"
)

// Name is the name of the checkpoint in its directory.
const Name = "checkpoint"

const partialName = Name + ".partial"

// Store is a locked directory with at most one checkpoint.
type Store struct {
	dir    disk.Folder
	unlock func() error
	has    bool
}

// Open locks a directory, and removes what a crash left of an unfinished
// checkpoint. The error is disk.ErrLocked if the directory is in use.
func Open(dir disk.Folder) (*Store, error) {
	unlock, err := dir.Lock()
	if err != nil {
		return nil, err
	}
	s := &Store{dir: dir, unlock: unlock}
	names, err := dir.Names()
	if err = cmp.Or(err, s.removePartial()); err != nil {
		s.Close()
		return nil, err
	}
	s.has = slices.Contains(names, Name)
	return s, nil
}

// Has reports whether there is a checkpoint.
func (s *Store) Has() bool { return s.has }

// Close unlocks the directory.
func (s *Store) Close() { _ = s.unlock() } // the lock ends with the process anyway

// Save replaces the checkpoint with what write writes. After an error, the
// directory has the old checkpoint or the new one.
func (s *Store) Save(write func(*Writer) error) error {
	f, err := s.dir.Create(partialName)
	if err != nil {
		return err
	}
	w := newWriter(io.NewOffsetWriter(f, 0))
	if err = cmp.Or(write(w), w.close()); err == nil {
		err = f.Sync()
	}
	if err = cmp.Or(err, f.Close()); err == nil {
		err = s.dir.Rename(partialName, Name)
	}
	if err != nil {
		_ = s.removePartial() // or else the next Open does
		return err
	}
	s.has = true
	return s.dir.Sync()
}

// Load lets read read the whole checkpoint. It returns the Reader's error, which
// is the context's if that ends.
func (s *Store) Load(ctx context.Context, read func(*Reader)) error {
	f, err := s.dir.Open(Name)
	if err != nil {
		return err
	}
	defer f.Close() //nolint:errcheck // it was only read
	r := newReader(interruptible{ctx, io.NewSectionReader(f, 0, math.MaxInt64)})
	read(r)
	return r.close()
}

func (s *Store) removePartial() error {
	if err := s.dir.Remove(partialName); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// interruptible is a reader that fails once its context has ended.
type interruptible struct {
	ctx context.Context
	in  io.Reader
}

func (r interruptible) Read(b []byte) (int, error) {
	if err := r.ctx.Err(); err != nil {
		return 0, err
	}
	return r.in.Read(b)
}
