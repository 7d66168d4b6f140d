package group

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"hash"
	"io"
	"io/fs"

	"github.com/tenet-go/tenet/bft"
	"github.com/tenet-go/tenet/bft/group/internal/format"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/wire"
)

// store is the subdirectory for snapshots. The file "certified" has a snapshot,
// its certificate, and the certificate's length in 2 bytes. For "decoded", see
// decoding. Other files are temporary. The host's blobs are no use here: their
// handles have only 64 bits.
type store struct{ folder disk.Folder }

const (
	certifiedFile = "certified"
	// syncBytes is how much is written without a sync. One large sync would delay
	// those of the log.
	syncBytes = 4 << 20
)

var errCorrupt = errors.New("the file snapshots/" + certifiedFile + " does not match its certificate")

func openStore(c *Config) (s store, err error) {
	if s.folder = c.Folder; s.folder == nil {
		s.folder, err = disk.OS(c.Dir)
	}
	if err == nil {
		s.folder, err = s.folder.Sub("snapshots")
	}
	if err == nil {
		err = s.folder.Sync() // the last process may have ended before it did
	}
	if err != nil {
		return s, fmt.Errorf("bft: open the directory for snapshots: %w", fileerr.Explain(err))
	}
	return s, nil
}

// load opens the certified snapshot, and verifies nothing. The caller closes the
// file if it is not nil, even after an error.
func (s store) load() (c format.Certificate, _ disk.File, _ error) {
	file, err := s.folder.Open(certifiedFile)
	if errors.Is(err, fs.ErrNotExist) {
		return c, nil, nil
	} else if err != nil {
		return c, nil, fileerr.Explain(err)
	}
	size, err := file.Size()
	if err != nil {
		return c, file, err
	}
	tail := make([]byte, min(size, 4<<10))
	if read, err := file.ReadAt(tail, size-int64(len(tail))); read < len(tail) {
		return c, file, err
	}
	end := len(tail) - 2
	if end < 0 || int(binary.BigEndian.Uint16(tail[end:])) > end {
		return c, file, errCorrupt
	}
	r := wire.NewReader(tail[end-int(binary.BigEndian.Uint16(tail[end:])) : end])
	c = format.ReadCertificate(r)
	return c, file, r.EndAs(errCorrupt)
}

func verifyContent(file io.ReaderAt, s format.Snapshot) error {
	h := sha256.New()
	if _, err := io.Copy(h, io.NewSectionReader(file, 0, int64(s.Size))); err != nil {
		return err
	}
	if !bytes.Equal(h.Sum(nil), s.Hash[:]) {
		return errCorrupt
	}
	return nil
}

// snapshotFile is a temporary file that hashes what is written.
type snapshotFile struct {
	ctx    context.Context
	name   string
	file   disk.File
	hash   hash.Hash
	buffer []byte // not written to the file yet
	// size counts all bytes, and synced those before the last sync.
	size, synced uint64
}

func (s store) create(ctx context.Context, name string) (*snapshotFile, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := s.folder.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	file, err := s.folder.Create(name)
	if err != nil {
		return nil, err
	}
	return &snapshotFile{ctx: ctx, name: name, file: file, hash: sha256.New()}, nil
}

func (f *snapshotFile) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		piece := rest[:min(len(rest), chunkBytes)]
		f.hash.Write(piece)
		f.buffer, f.size, rest = append(f.buffer, piece...), f.size+uint64(len(piece)), rest[len(piece):]
		if len(f.buffer) >= chunkBytes {
			if err := f.flush(f.size-f.synced >= syncBytes); err != nil {
				return 0, err
			}
		}
	}
	return len(b), nil
}

func (f *snapshotFile) flush(sync bool) error {
	if err := f.ctx.Err(); err != nil {
		return err
	}
	if _, err := f.file.WriteAt(f.buffer, int64(f.size)-int64(len(f.buffer))); err != nil {
		return err
	}
	if f.buffer = f.buffer[:0]; !sync {
		return nil
	}
	f.synced = f.size
	return f.file.Sync()
}

func (f *snapshotFile) describe(c bft.Checkpoint) format.Snapshot {
	return format.Snapshot{Checkpoint: c, Size: f.size, Hash: bft.Digest(f.hash.Sum(nil))}
}

func (f *snapshotFile) close() {
	if f != nil {
		_ = f.file.Close() // it is synced, or not used
	}
}

// publish durably replaces the certified snapshot. f stays open.
func (s store) publish(f *snapshotFile, c format.Certificate) error {
	trailer := c.AppendTo(nil)
	if _, err := f.Write(binary.BigEndian.AppendUint16(trailer, uint16(len(trailer)))); err != nil {
		return err
	}
	if err := f.flush(true); err != nil {
		return err
	}
	if err := s.folder.Rename(f.name, certifiedFile); err != nil {
		return err
	}
	return s.folder.Sync()
}
