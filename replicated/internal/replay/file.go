package replay

import (
	"bufio"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"io/fs"
	"slices"
	"sync/atomic"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/replicated/internal/resulthash"
)

// The file is a sequence of frames. Each has these numbers, in big-endian order:
//
//	8 bytes   the index that precedes the first hash
//	4 bytes   the number of hashes
//	8 bytes   for each hash
//	4 bytes   a CRC-32C of the format, the owner and all of the above
//
// Writes are not synced at once, so a crash can tear the end. Reading stops at the first
// invalid frame, and the next write overwrites it.
const (
	headerSize   = 12
	hashSize     = 8
	checksumSize = 4
	// maxFrame is how many hashes a frame has at most.
	maxFrame = 1 << 16
	// newName is the file that replaces the current one.
	newName = datadir.ResultsFile + ".new"
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// file stores a record. It is open only during a call, so that a process with thousands
// of groups needs no descriptor for each.
type file struct {
	dir disk.Folder
	// seed begins each checksum, so that a file of another data directory is not read.
	seed uint32
	// size is where the valid frames end.
	size int64
	// named means that the name of the file is durable. A sync may run beside an append.
	named atomic.Bool
}

func newFile(dir disk.Folder, owner []byte) *file {
	seed := crc32.Checksum(append([]byte{resulthash.Format}, owner...), castagnoli)
	return &file{dir: dir, seed: seed}
}

// load adds the stored hashes to r, and returns how many bytes follow the valid frames.
func (f *file) load(r *record) (invalid int64, err error) {
	stored, err := f.dir.Open(datadir.ResultsFile)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, stored.Close()) }()
	size, err := stored.Size()
	if err != nil {
		return 0, err
	}
	in := bufio.NewReader(io.NewSectionReader(stored, 0, size))
	for {
		frame, err := f.readFrame(in, size-f.size)
		if frame == nil {
			return size - f.size, err
		}
		f.size += int64(len(frame))
		index := binary.BigEndian.Uint64(frame)
		for hash := range slices.Chunk(frame[headerSize:len(frame)-checksumSize], hashSize) {
			index++
			r.add(index, binary.BigEndian.Uint64(hash))
		}
	}
}

// readFrame returns the next frame, or nil if the bytes that are left begin with none.
func (f *file) readFrame(in *bufio.Reader, left int64) ([]byte, error) {
	if left < headerSize {
		return nil, nil
	}
	header, err := in.Peek(headerSize)
	if err != nil {
		return nil, err
	}
	count := int64(binary.BigEndian.Uint32(header[8:]))
	size := headerSize + count*hashSize + checksumSize
	if count > maxFrame || size > left {
		return nil, nil
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(in, frame); err != nil {
		return nil, err
	}
	end := size - checksumSize
	if binary.BigEndian.Uint32(frame[end:]) != crc32.Update(f.seed, castagnoli, frame[:end]) {
		return nil, nil
	}
	return frame, nil
}

// encode returns the frames for the hashes that follow an index.
func (f *file) encode(index uint64, hashes []uint64) []byte {
	b := make([]byte, 0, headerSize+len(hashes)*hashSize+checksumSize)
	for part := range slices.Chunk(hashes, maxFrame) {
		begin := len(b)
		b = binary.BigEndian.AppendUint64(b, index)
		b = binary.BigEndian.AppendUint32(b, uint32(len(part)))
		for _, hash := range part {
			b = binary.BigEndian.AppendUint64(b, hash)
		}
		b = binary.BigEndian.AppendUint32(b, crc32.Update(f.seed, castagnoli, b[begin:]))
		index += uint64(len(part))
	}
	return b
}

// append writes frames behind the valid ones.
func (f *file) append(frames []byte) error {
	out, err := f.dir.Open(datadir.ResultsFile)
	if errors.Is(err, fs.ErrNotExist) {
		f.size = 0
		f.named.Store(false)
		out, err = f.dir.Create(datadir.ResultsFile)
	}
	if err != nil {
		return err
	}
	_, err = out.WriteAt(frames, f.size)
	if err := errors.Join(err, out.Close()); err != nil {
		return err
	}
	f.size += int64(len(frames))
	return nil
}

// replace makes frames the whole content. A crash leaves the old content or the new.
func (f *file) replace(frames []byte) error {
	if err := f.dir.Remove(newName); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	out, err := f.dir.Create(newName)
	if err != nil {
		return err
	}
	_, err = out.WriteAt(frames, 0)
	if err == nil {
		err = out.Sync() // before it has its name
	}
	if err := errors.Join(err, out.Close()); err != nil {
		return err
	}
	if err := f.dir.Rename(newName, datadir.ResultsFile); err != nil {
		return err
	}
	f.size = int64(len(frames))
	f.named.Store(false)
	return f.syncName()
}

// sync makes the earlier writes durable.
func (f *file) sync() error {
	out, err := f.dir.Open(datadir.ResultsFile)
	if err != nil {
		return err
	}
	err = out.Sync()
	if err := errors.Join(err, out.Close()); err != nil {
		return err
	}
	return f.syncName()
}

func (f *file) syncName() error {
	if f.named.Swap(true) {
		return nil
	}
	err := f.dir.Sync()
	if err != nil {
		f.named.Store(false)
	}
	return err
}
