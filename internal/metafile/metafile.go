// Package metafile reads and writes the small files of a data directory. A
// metadata file is JSON, followed by a line with a checksum. It has a copy, which
// replaces it if it is corrupt or missing. A plain file has neither.
package metafile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"io/fs"
	"log/slog"
	"strings"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/fileerr"
	"github.com/tenet-go/tenet/internal/shortage"
)

const (
	// CopySuffix ends the name of a copy.
	CopySuffix = ".copy"
	// NewSuffix ends the name of a file that is not complete.
	NewSuffix = ".new"

	checksumLabel   = "crc32c "
	maxMetadataSize = 1 << 20
)

// ErrCorrupt means that neither a file nor its copy is intact: each was read, or is
// missing.
var ErrCorrupt = errors.New("corrupt, and no intact copy exists")

// ErrUnreadable means that a file or its copy could not be read, so it may be intact. The
// error has its remedy. Callers must add none that discards data.
var ErrUnreadable = errors.New("cannot be read")

// ErrSync means that the sync of a directory has failed. Changes of its names may be lost,
// also if a later sync succeeds. After any other error, a write can be repeated.
var ErrSync = errors.New("sync the directory")

var errChecksum = errors.New("checksum mismatch")

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func withChecksum(text []byte) []byte {
	return fmt.Appendf(bytes.Clone(text), "%s%08x\n", checksumLabel, crc32.Checksum(text, castagnoli))
}

// verify returns the JSON in the content of a file, and whether a checksum
// protects it.
func verify(content []byte) (text []byte, protected bool, err error) {
	if json.Valid(content) {
		return content, false, nil
	}
	text = content[:max(0, bytes.LastIndex(content, []byte(checksumLabel)))]
	if !bytes.Equal(content, withChecksum(text)) || len(text) == 0 {
		return nil, false, errChecksum
	}
	return text, true, nil
}

// Name returns the metadata file that a file is, or is a copy of.
func Name(file string) string {
	return strings.TrimSuffix(strings.TrimSuffix(file, NewSuffix), CopySuffix)
}

// Read returns the JSON of a metadata file, from its copy if necessary.
// It fails with fs.ErrNotExist if neither exists.
func Read(folder disk.Folder, name string) ([]byte, error) {
	text, protected, err := readVerified(folder, name)
	if protected {
		return text, nil
	}
	spare, protected, spareErr := readVerified(folder, name+CopySuffix)
	switch {
	case protected:
		return spare, nil
	case err == nil, errors.Is(err, fs.ErrNotExist) && errors.Is(spareErr, fs.ErrNotExist):
		return text, err
	}
	for _, cause := range []error{err, spareErr} {
		if !errors.Is(cause, errChecksum) && !errors.Is(cause, fs.ErrNotExist) && cause != nil {
			return nil, fileerr.Explain(fmt.Errorf("the file %s %w: %w", name, ErrUnreadable, cause))
		}
	}
	// The causes are not wrapped: one of them may be fs.ErrNotExist.
	return nil, fmt.Errorf("the file %s is %w (%v; %s: %v)", name, ErrCorrupt, err, name+CopySuffix, spareErr) //nolint:errorlint // see above
}

func readVerified(folder disk.Folder, name string) (text []byte, protected bool, err error) {
	content, err := ReadPlain(folder, name)
	if err != nil {
		return nil, false, err
	}
	return verify(content)
}

// ReadJSON decodes a metadata file into v. A missing file leaves v unchanged.
func ReadJSON(folder disk.Folder, name string, v any) error {
	text, err := Read(folder, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if err := json.Unmarshal(text, v); err != nil {
		return fmt.Errorf("the file %s: %w", name, err)
	}
	return nil
}

// WriteJSON writes a metadata file and its copy. After a crash each has the old
// content or the new one.
func WriteJSON(folder disk.Folder, name string, v any) error {
	text, err := json.MarshalIndent(v, "", "\t")
	if err != nil {
		return err
	}
	content := withChecksum(append(text, '\n'))
	if len(content) > maxMetadataSize {
		return fmt.Errorf("the file %s would have %d bytes, expected at most %d", name, len(content), maxMetadataSize)
	}
	if err := errors.Join(WritePlain(folder, name, content), WritePlain(folder, name+CopySuffix, content)); err != nil {
		return err
	}
	return SyncDirectory(folder)
}

// SyncDirectory is folder.Sync. Its error matches ErrSync, unless the directory could not be
// opened for lack of descriptors.
func SyncDirectory(folder disk.Folder) error {
	err := folder.Sync()
	if err == nil || shortage.OfDescriptors(err) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrSync, err)
}

// Heal makes metadata files and their copies intact and equal. A
// failure is only logged, so that a node can start on a full disk.
func Heal(folder disk.Folder, names []string, logger *slog.Logger) {
	for _, name := range names {
		text, err := Read(folder, name)
		if err != nil {
			continue // it does not exist, or its reader reports it
		}
		want := withChecksum(text)
		original, _ := ReadPlain(folder, name)
		for _, file := range []string{name, name + CopySuffix} {
			content, readErr := ReadPlain(folder, file)
			if bytes.Equal(content, want) {
				continue
			}
			if err := errors.Join(WritePlain(folder, file, want), folder.Sync()); err != nil {
				logger.Warn("a metadata file could not be rewritten", "file", file, "error", fileerr.Explain(err))
			} else if readErr != nil && !errors.Is(readErr, fs.ErrNotExist) {
				logger.Warn("a metadata file could not be read, and was restored from its counterpart", "file", file, "error", readErr)
			} else if !bytes.Equal(original, text) { // which is an upgrade
				logger.Warn("a metadata file was corrupt, missing or outdated, and was restored from its counterpart", "file", file)
			}
		}
	}
}

// Remove removes a metadata file and its copy. The caller syncs.
func Remove(folder disk.Folder, name string) error {
	return errors.Join(RemovePlain(folder, name+CopySuffix), RemovePlain(folder, name))
}

// RemovePlain removes a file, which need not exist. The caller syncs.
func RemovePlain(folder disk.Folder, name string) error {
	if err := folder.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// WritePlain writes a file aside and renames it, so that a crash leaves the old
// one or the new one. The caller syncs the directory.
func WritePlain(folder disk.Folder, name string, content []byte) error {
	unfinished := name + NewSuffix
	if err := RemovePlain(folder, unfinished); err != nil {
		return err
	}
	f, err := folder.Create(unfinished)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(content, 0)
	if err == nil {
		err = f.Sync()
	}
	if err := errors.Join(err, f.Close()); err != nil {
		_ = folder.Remove(unfinished) // it would hold the last space of a full disk
		return err
	}
	return folder.Rename(unfinished, name)
}

// ReadPlain reads up to maxMetadataSize bytes of a file.
func ReadPlain(folder disk.Folder, name string) ([]byte, error) {
	f, err := folder.Open(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }() // it was only read
	size, err := f.Size()
	if err != nil {
		return nil, err
	}
	text := make([]byte, min(size, maxMetadataSize))
	if _, err := f.ReadAt(text, 0); err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	return text, nil
}
