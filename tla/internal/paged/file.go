package paged

import (
	"cmp"
	"fmt"
	"os"
	"sync"
	"unsafe"
)

// File is a temporary file that is created at the first write. Where the system
// allows it, the file has no name, so that not even a killed process leaves it
// behind. Many goroutines may use a File.
type File struct {
	// Dir is the directory of the file; "" is the system's default.
	Dir string

	mu    sync.Mutex
	file  *os.File
	named bool
	size  int64
}

// Append writes b at the end and returns its offset.
func (f *File) Append(b []byte) (offset int64, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	offset = f.size
	return offset, f.writeAt(b, offset)
}

// Write writes b at an offset.
func (f *File) Write(b []byte, offset int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.writeAt(b, offset)
}

func (f *File) writeAt(b []byte, offset int64) (err error) {
	if f.file == nil {
		if f.file, err = os.CreateTemp(f.Dir, "tenet-check-*"); err != nil {
			return f.failure("no file for what does not fit into memory", err)
		}
		f.named = os.Remove(f.file.Name()) != nil
	}
	if _, err := f.file.WriteAt(b, offset); err != nil {
		return f.failure("cannot write what does not fit into memory", err)
	}
	f.size = max(f.size, offset+int64(len(b)))
	return nil
}

// Read fills b with the bytes that were written at an offset.
func (f *File) Read(b []byte, offset int64) error {
	if _, err := f.file.ReadAt(b, offset); err != nil {
		return f.failure("cannot read what did not fit into memory", err)
	}
	return nil
}

// Reset removes the contents and frees their space on disk.
func (f *File) Reset() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.size == 0 {
		return nil
	}
	if err := f.file.Truncate(0); err != nil {
		return f.failure("cannot make room on disk", err)
	}
	f.size = 0
	return nil
}

// Close removes the file.
func (f *File) Close() {
	if f.file == nil {
		return
	}
	_ = f.file.Close() // its contents are no longer needed
	if f.named {
		_ = os.Remove(f.file.Name())
	}
	f.file, f.size = nil, 0
}

func (f *File) failure(what string, err error) error {
	return fmt.Errorf("%s: %w; free space in %s, or choose another directory (Options.Dir, --metadir)", what, err, cmp.Or(f.Dir, os.TempDir()))
}

// Bytes returns the memory of words. The byte order is the machine's, which
// suits a File, because no other process reads it.
func Bytes(words []uint64) []byte {
	return unsafe.Slice((*byte)(unsafe.Pointer(unsafe.SliceData(words))), 8*len(words))
}
