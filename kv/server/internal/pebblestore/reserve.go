package pebblestore

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"io"
	"slices"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/tenet-go/tenet/internal/shortage"
)

// Each Open writes a manifest and a file of options. This file keeps disk space for those
// two in spare files. On a full disk, the files that they replace become the next spares.
// Files are renamed and not removed, because whatever fills the disk would take freed space.
//
// Open also moves a marker. That is empty, but a full XFS has no room even for an inode.

// spare is a file that holds the space for Pebble's next file of one kind. It is either
// empty, with preallocated space, or a recycled file.
type spare struct {
	name string
	// Pebble creates such a file with the prefix created, and keeps it with the prefix kept.
	created, kept string
	// blank fills a recycled file. Pebble ignores what remains of it after the new content:
	// zeros end a manifest, and empty lines are no options.
	blank byte
}

var (
	manifestSpare = spare{"RESERVE-MANIFEST", "MANIFEST-", "MANIFEST-", 0}
	spares        = []spare{manifestSpare, {"RESERVE-OPTIONS", "temporary.", "OPTIONS-", '\n'}}
)

// markerSpare is an empty file. Its name is as long as a marker's, so that the directory
// has room for either.
const markerSpare = "RESERVE-FOR-THE-NEXT-MARKER-OF-THE-MANIFEST"

// blankStep is how many bytes of a recycled file are overwritten at once.
const blankStep = 64 << 10

func (db *DB) pathOf(base string) string { return db.options.FS.PathJoin(db.options.Dir, base) }

func (db *DB) has(s spare) bool { return db.exists(s.name) }

func (db *DB) exists(base string) bool {
	_, err := db.options.FS.Stat(db.pathOf(base))
	return err == nil
}

// isBlank reports whether a spare is known to have no content. After a power loss, a file
// that has been used can have its old name again. After a crash, it may be half recycled.
func (db *DB) isBlank(s spare) bool {
	file, err := db.options.FS.Open(db.pathOf(s.name))
	if err != nil {
		return false
	}
	defer file.Close() //nolint:errcheck // it was only read
	for in := bufio.NewReader(file); ; {
		if b, err := in.ReadByte(); err != nil || b != s.blank {
			return errors.Is(err, io.EOF)
		}
	}
}

// keepReserve provides the spares that are missing.
func (db *DB) keepReserve() error {
	db.reserving.Lock()
	defer db.reserving.Unlock()
	var errs []error
	for _, s := range spares {
		if db.options.Reserve == 0 || db.has(s) {
			continue
		}
		err := db.allocate(s)
		if shortage.OfSpace(err) && db.recycle(s) {
			continue
		}
		errs = append(errs, err)
	}
	return errors.Join(append(errs, db.allocateMarker())...)
}

func (db *DB) needsMarkerSpare() bool { return db.options.Reserve > 0 && !db.exists(markerSpare) }

func (db *DB) allocateMarker() error {
	if !db.needsMarkerSpare() {
		return nil
	}
	file, err := db.options.FS.Create(db.pathOf(markerSpare), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	return file.Close()
}

// recycleMarker turns an obsolete marker into the spare, and reports whether it has.
func (db *DB) recycleMarker(name string) bool {
	db.reserving.Lock()
	defer db.reserving.Unlock()
	return db.needsMarkerSpare() && db.options.FS.Rename(name, db.pathOf(markerSpare)) == nil
}

// allocate creates an empty spare.
func (db *DB) allocate(s spare) error {
	fs := db.options.FS
	file, err := fs.Create(db.pathOf(s.name), vfs.WriteCategoryUnspecified)
	if err != nil {
		return err
	}
	err = file.Preallocate(0, db.options.Reserve)
	_ = file.Close() // it is empty

	// Other errors mean that the file system cannot preallocate.
	if shortage.OfSpace(err) {
		return errors.Join(err, fs.Remove(db.pathOf(s.name)))
	}
	return nil
}

// recycle turns an obsolete file into a spare, and reports whether it has.
func (db *DB) recycle(s spare) bool {
	fs := db.options.FS
	old := db.obsolete(s)
	if old == "" {
		return false
	}
	info, err := fs.Stat(db.pathOf(old))
	if err != nil {
		return false
	}
	file, err := fs.ReuseForWrite(db.pathOf(old), db.pathOf(s.name), vfs.WriteCategoryUnspecified)
	if err == nil {
		err = errors.Join(overwrite(file, s.blank, info.Size()), file.Close())
	}
	// A file system that copies on write fails here, and would block the next Open.
	if err != nil {
		_ = fs.Remove(db.pathOf(s.name)) // it may not exist
	}
	return err == nil
}

// overwrite durably sets the first bytes of a file.
func overwrite(file vfs.File, with byte, size int64) error {
	for ; size > 0; size -= blankStep {
		if _, err := file.Write(bytes.Repeat([]byte{with}, int(min(size, blankStep)))); err != nil {
			return err
		}
	}
	return file.Sync()
}

// obsolete returns the name of a file of the spare's kind that Pebble has replaced, or "".
func (db *DB) obsolete(s spare) string {
	names, _ := db.options.FS.List(db.options.Dir) // none after an error
	var kept, marked []string
	for _, name := range names {
		if strings.HasPrefix(name, s.kept) {
			kept = append(kept, name)
		}
		if strings.HasPrefix(name, "marker.manifest.") {
			marked = append(marked, name[strings.LastIndexByte(name, '.')+1:])
		}
	}
	if len(kept) < 2 {
		return ""
	}
	// The newest options are in use. A newer manifest may be unfinished, so only the markers
	// show which are obsolete. There are two of them while Pebble changes the manifest.
	oldest := slices.MinFunc(kept, byFileNumber)
	if s == manifestSpare && (len(marked) == 0 || byFileNumber(oldest, slices.MinFunc(marked, byFileNumber)) >= 0) {
		return ""
	}
	return oldest
}

// byFileNumber orders names that have the same prefix. The numbers have six digits or more.
func byFileNumber(a, b string) int { return cmp.Or(cmp.Compare(len(a), len(b)), cmp.Compare(a, b)) }

// createFromSpare creates a file, in the space of its spare if there is one.
func (db *DB) createFromSpare(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	db.reserving.Lock()
	defer db.reserving.Unlock()
	fs := db.options.FS
	for _, s := range spares {
		if strings.HasPrefix(fs.PathBase(name), s.created) && db.has(s) {
			return fs.ReuseForWrite(db.pathOf(s.name), name, category)
		}
	}
	if strings.HasPrefix(fs.PathBase(name), markerPrefix) && db.exists(markerSpare) {
		return fs.ReuseForWrite(db.pathOf(markerSpare), name, category)
	}
	return fs.Create(name, category)
}

// Remove first offers an obsolete marker, manifest or file of options to the reserve. If that
// takes it, Pebble ignores the error about the missing file.
func (fs retryingFS) Remove(name string) error {
	if strings.HasPrefix(fs.PathBase(name), markerPrefix) && fs.db.recycleMarker(name) {
		return nil
	}
	for _, s := range spares {
		if strings.HasPrefix(fs.PathBase(name), s.kept) {
			_ = fs.db.keepReserve() // the next flush tries again
		}
	}
	return fs.FS.Remove(name)
}

// Lock makes Open fail early if the disk has no room for metadata. Later, Open could only
// wait.
func (fs retryingFS) Lock(name string) (io.Closer, error) {
	lock, err := fs.FS.Lock(name)
	if err != nil {
		return nil, err
	}
	db := fs.db
	for _, s := range spares {
		if !db.has(s) || db.isBlank(s) {
			continue
		}
		if err := fs.FS.Remove(db.pathOf(s.name)); err != nil {
			return nil, errors.Join(err, lock.Close())
		}
	}
	if err := db.keepReserve(); shortage.OfSpace(err) {
		return nil, errors.Join(err, lock.Close())
	}
	return lock, nil
}
