package blob

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"hash"
	"io"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/machine"
)

// Reader reads a complete blob. ReadAt is safe for concurrent use, but Read is
// not.
type Reader struct {
	blob   machine.Blob
	folder disk.Folder
	file   disk.File
	hash   hash.Hash
	offset int64
}

// Open opens a complete blob, or fails with fs.ErrNotExist. The reader keeps
// working if the blob is removed.
func (s *Store) Open(b machine.Blob) (*Reader, error) {
	file, err := s.folder.Open(nameOf(b) + wholeSuffix)
	if err != nil {
		return nil, fmt.Errorf("blob: open %v: %w", b, fileerr.Explain(err))
	}
	size, err := file.Size()
	if err == nil && uint64(size) != b.Size {
		err = fmt.Errorf("%w: the file has %d bytes", ErrDamaged, size)
	}
	if err != nil {
		_ = file.Close()
		return nil, fmt.Errorf("blob: open %v: %w", b, err)
	}
	return &Reader{blob: b, folder: s.folder, file: file, hash: sha256.New()}, nil
}

// Read implements io.Reader. At the end of the blob it verifies the content
// against the handle, and fails with ErrDamaged on a mismatch.
func (r *Reader) Read(b []byte) (int, error) {
	if r.offset == int64(r.blob.Size) {
		if handleOf(r.hash.Sum(nil)) != r.blob.Handle {
			return 0, fmt.Errorf("blob: read %v: %w", r.blob, ErrDamaged)
		}
		return 0, io.EOF
	}
	n, err := r.file.ReadAt(b[:min(int64(len(b)), int64(r.blob.Size)-r.offset)], r.offset)
	r.hash.Write(b[:n])
	r.offset += int64(n)
	if errors.Is(err, io.EOF) {
		err = nil
		if n == 0 {
			err = io.ErrUnexpectedEOF
		}
	}
	if err != nil {
		return n, fileerr.Explain(err)
	}
	return n, nil
}

// ReadAt implements io.ReaderAt. It does not verify the content.
func (r *Reader) ReadAt(b []byte, offset int64) (int, error) { return r.file.ReadAt(b, offset) }

// Close closes the reader.
func (r *Reader) Close() error { return r.file.Close() }
