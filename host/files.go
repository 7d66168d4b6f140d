package host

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
)

// The metadata files of a data directory are JSON, followed by a line with a
// checksum. Each has a copy, which replaces it if it is corrupt or missing.
// Release 20c9781 wrote neither checksum nor copy: its files get both at the
// next start.
var metadataFiles = []string{identityFile, peersFile, addressesFile, settingsFile, catalogFile}

const (
	copySuffix = ".copy"
	// aside ends the name of a file that is not complete.
	aside = ".new"

	checksumLabel   = "crc32c "
	maxMetadataSize = 1 << 20
)

// ErrMetadata means that a metadata file of the data directory, such as
// IDENTITY, is corrupt and has no intact copy.
var ErrMetadata = errors.New("corrupt, and no intact copy exists")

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
		return nil, false, errors.New("checksum mismatch")
	}
	return text, true, nil
}

// metadataName returns the metadata file that a file is, or is a copy of.
func metadataName(file string) string {
	return strings.TrimSuffix(strings.TrimSuffix(file, aside), copySuffix)
}

// readMetadata returns the JSON of a metadata file, from its copy if necessary.
// It fails with fs.ErrNotExist if neither exists.
func readMetadata(folder disk.Folder, name string) ([]byte, error) {
	text, protected, err := readVerified(folder, name)
	if protected {
		return text, nil
	}
	spare, protected, spareErr := readVerified(folder, name+copySuffix)
	switch {
	case protected:
		return spare, nil
	case err == nil, errors.Is(err, fs.ErrNotExist) && errors.Is(spareErr, fs.ErrNotExist):
		return text, err
	}
	remedy := "delete both files, and the node will learn their content again"
	if name == identityFile || name == catalogFile {
		remedy = "replace the node by one with a new node ID"
	}
	// The causes are not wrapped: one of them may be fs.ErrNotExist.
	return nil, fmt.Errorf("host: the file %s is %w (%v; %s: %v): %s", name, ErrMetadata, err, name+copySuffix, spareErr, remedy) //nolint:errorlint // see above
}

func readVerified(folder disk.Folder, name string) (text []byte, protected bool, err error) {
	content, err := readFile(folder, name)
	if err != nil {
		return nil, false, err
	}
	return verify(content)
}

// readJSON decodes a metadata file into v. A missing file leaves v unchanged.
func readJSON(folder disk.Folder, name string, v any) error {
	text, err := readMetadata(folder, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	if err := json.Unmarshal(text, v); err != nil {
		return fmt.Errorf("host: the file %s: %w", name, err)
	}
	return nil
}

// writeJSON writes a metadata file and its copy. After a crash each has the old
// content or the new one.
func writeJSON(folder disk.Folder, name string, v any) error {
	text, err := json.MarshalIndent(v, "", "\t")
	if err != nil {
		return err
	}
	content := withChecksum(append(text, '\n'))
	if len(content) > maxMetadataSize {
		return fmt.Errorf("the file %s would have %d bytes, expected at most %d", name, len(content), maxMetadataSize)
	}
	if err := errors.Join(replaceFile(folder, name, content), replaceFile(folder, name+copySuffix, content)); err != nil {
		return err
	}
	return folder.Sync()
}

// healMetadata makes all metadata files and their copies intact and equal. A
// failure is only logged, so that a node can start on a full disk.
func healMetadata(folder disk.Folder, logger *slog.Logger) {
	for _, name := range metadataFiles {
		text, err := readMetadata(folder, name)
		if err != nil {
			continue // it does not exist, or its reader reports it
		}
		want := withChecksum(text)
		original, _ := readFile(folder, name)
		for _, file := range []string{name, name + copySuffix} {
			if content, _ := readFile(folder, file); bytes.Equal(content, want) {
				continue
			}
			if err := errors.Join(replaceFile(folder, file, want), folder.Sync()); err != nil {
				logger.Warn("a metadata file could not be rewritten", "file", file, "error", err)
			} else if !bytes.Equal(original, text) { // which is an upgrade
				logger.Warn("a metadata file was corrupt, missing or outdated, and was restored from its counterpart", "file", file)
			}
		}
	}
}

// removeMetadata removes a metadata file and its copy. The caller syncs.
func removeMetadata(folder disk.Folder, name string) error {
	return errors.Join(removeFile(folder, name+copySuffix), removeFile(folder, name))
}

func removeFile(folder disk.Folder, name string) error {
	if err := folder.Remove(name); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// replaceFile writes a file aside and renames it, so that a crash leaves the old
// one or the new one. The caller syncs the directory.
func replaceFile(folder disk.Folder, name string, content []byte) error {
	unfinished := name + aside
	if err := removeFile(folder, unfinished); err != nil {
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
		return err
	}
	return folder.Rename(unfinished, name)
}

// readFile reads up to maxMetadataSize bytes of a file.
func readFile(folder disk.Folder, name string) ([]byte, error) {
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
