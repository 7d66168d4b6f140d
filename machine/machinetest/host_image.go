package machinetest

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

const (
	maxImageBytes = 512 << 20
	maxImageReads = 1000
)

// image is the content of a data directory at one moment, by relative path. It
// lets the check crash a host without knowing the format of its files.
type image map[string]imageEntry

type imageEntry struct {
	isDir   bool
	content []byte
}

func (e imageEntry) equal(other imageEntry) bool {
	return e.isDir == other.isDir && bytes.Equal(e.content, other.content)
}

// captureImage reads dir until two reads in a row agree. Other goroutines of
// the host may be writing, and a single read could then combine files in a way
// that no crash would.
func captureImage(dir string) (image, error) {
	var previous image
	for range maxImageReads {
		current, err := readImage(dir)
		if errors.Is(err, fs.ErrNotExist) {
			previous = nil // a file was renamed or removed during the read
			continue
		}
		if err != nil {
			return nil, err
		}
		if previous != nil && maps.EqualFunc(previous, current, imageEntry.equal) {
			return current, nil
		}
		previous = current
	}
	return nil, fmt.Errorf("it was missing or changed during each of %d reads", maxImageReads)
}

func readImage(dir string) (image, error) {
	files := os.DirFS(dir)
	result := image{}
	var total int64
	err := fs.WalkDir(files, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == "." {
			return err
		}
		if entry.IsDir() {
			result[path] = imageEntry{isDir: true}
			return nil
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		if !info.Mode().IsRegular() {
			return fmt.Errorf("%s is neither a regular file nor a directory", path)
		}
		total += info.Size()
		if total > maxImageBytes {
			return fmt.Errorf("it has more than %d MiB: configure smaller files", maxImageBytes>>20)
		}
		var content []byte
		// Lock files are usually empty, and Windows refuses to read them.
		if info.Size() > 0 {
			content, err = fs.ReadFile(files, path)
		}
		result[path] = imageEntry{content: content}
		return err
	})
	return result, err
}

// restore replaces the content of dir with the image.
func (im image) restore(dir string) error {
	if err := os.RemoveAll(dir); err != nil {
		return err
	}
	if err := os.Mkdir(dir, 0o700); err != nil {
		return err
	}
	// A directory sorts before the files in it.
	for _, path := range slices.Sorted(maps.Keys(im)) {
		target := filepath.Join(dir, filepath.FromSlash(path))
		var err error
		if im[path].isDir {
			err = os.Mkdir(target, 0o700)
		} else {
			err = os.WriteFile(target, im[path].content, 0o600)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// tear returns the image with the first half of what later has appended to it.
// It reports false unless the two differ only by an append to one file. Half
// of any other change might be a state that the storage rightly rules out.
func (im image) tear(later image) (image, bool) {
	var changed []string
	for path, entry := range later {
		earlier, existed := im[path]
		if !existed {
			return nil, false
		}
		if !earlier.equal(entry) {
			changed = append(changed, path)
		}
	}
	if len(changed) != 1 || len(im) != len(later) {
		return nil, false
	}
	path := changed[0]
	before, after := im[path].content, later[path].content
	if !bytes.HasPrefix(after, before) {
		return nil, false
	}
	torn := maps.Clone(im)
	torn[path] = imageEntry{content: after[:(len(before)+len(after))/2]}
	return torn, true
}
