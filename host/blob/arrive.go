package blob

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ErrGap means that a part arrived before the bytes that precede it.
var ErrGap = errors.New("the bytes before it have not arrived")

// arrival is a blob that arrives in parts.
type arrival struct {
	file disk.File
	size uint64 // of the file; after a crash, the bytes at its end may be wrong
	// hash is that of the first bytes, which this process has written.
	hash   hash.Hash
	hashed uint64
}

// WritePart durably writes the next part of an incoming blob. The last part
// completes the blob, which never changes afterwards. A repeated part is
// harmless, and a part that leaves a gap fails with ErrGap. If the content does
// not match the blob's handle, the last part fails with ErrDamaged.
func (s *Store) WritePart(p machine.Part, data []byte) error {
	if uint64(len(data)) != p.Length || p.Offset > p.Blob.Size || p.Length > p.Blob.Size-p.Offset {
		return fmt.Errorf("blob: write %v: got %d bytes; the length is wrong, or the part is outside the blob", p, len(data))
	}
	sched.Of(s.folder).Lock(&s.mu)
	defer s.mu.Unlock()
	a, err := s.arrival(p.Blob)
	if err == nil && a != nil {
		err = s.arrive(a, p, data)
	}
	if err != nil {
		return fmt.Errorf("blob: write %v: %w", p, err)
	}
	return nil
}

// arrival opens the file of a blob that has arrived in part, or makes it. It
// returns nil if the blob is whole.
func (s *Store) arrival(b machine.Blob) (*arrival, error) {
	if a := s.arriving[b]; a != nil {
		return a, nil
	}
	whole, err := s.folder.Open(nameOf(b) + wholeSuffix)
	if err == nil {
		// The sync after its rename may have failed, or the process ended before it.
		return nil, errors.Join(whole.Close(), s.folder.Sync())
	}
	if !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	name := nameOf(b) + partSuffix
	file, err := s.folder.Open(name)
	if errors.Is(err, fs.ErrNotExist) {
		file, err = s.folder.Create(name)
	}
	if err != nil {
		return nil, err
	}
	size, err := file.Size()
	if err == nil {
		// Its name must be durable with its first bytes.
		err = s.folder.Sync()
	}
	if err != nil {
		_ = file.Close()
		return nil, err
	}
	a := &arrival{file: file, size: uint64(size), hash: sha256.New()}
	s.arriving[b] = a
	return a, nil
}

func (s *Store) arrive(a *arrival, p machine.Part, data []byte) error {
	end := p.Offset + p.Length
	if p.Offset > a.size {
		return fmt.Errorf("%w: %d bytes are there", ErrGap, a.size)
	}
	if end <= a.hashed && end < p.Blob.Size {
		return nil
	}
	err := a.write(p.Offset, data)
	if err != nil || end == p.Blob.Size {
		// After a failure nothing is known about the bytes, so everything that
		// comes again is written again.
		defer delete(s.arriving, p.Blob)
		if err == nil {
			err = a.check(p.Blob)
		}
		if closed := a.file.Close(); err == nil {
			err = closed
		}
		if err != nil {
			return err
		}
		if err := s.folder.Rename(nameOf(p.Blob)+partSuffix, nameOf(p.Blob)+wholeSuffix); err != nil {
			return err
		}
		return s.folder.Sync()
	}
	return nil
}

func (a *arrival) write(offset uint64, data []byte) error {
	if _, err := a.file.WriteAt(data, int64(offset)); err != nil {
		return err
	}
	if err := a.file.Sync(); err != nil {
		return err
	}
	end := offset + uint64(len(data))
	if offset <= a.hashed && a.hashed < end {
		a.hash.Write(data[a.hashed-offset:])
		a.hashed = end
	}
	a.size = max(a.size, end)
	return nil
}

// check compares the whole blob with its handle. Bytes that an earlier process
// has written are read again.
func (a *arrival) check(b machine.Blob) error {
	if a.hashed < b.Size {
		a.hash.Reset()
		if _, err := io.Copy(a.hash, io.NewSectionReader(a.file, 0, int64(b.Size))); err != nil {
			return err
		}
	}
	if got := handleOf(a.hash.Sum(nil)); got != b.Handle {
		return fmt.Errorf("%w, which would be %x", ErrDamaged, got)
	}
	return nil
}
