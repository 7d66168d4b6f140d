package pebblestore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"github.com/cockroachdb/pebble/v2/sstable"
	"github.com/cockroachdb/pebble/v2/sstable/blob"
	"github.com/cockroachdb/pebble/v2/vfs"
)

// Large values are in blob files, which Pebble's compactions do not rewrite. This
// file adds the error handling that Pebble has only for its tables.

func isBlob(name string) bool { return strings.HasSuffix(name, ".blob") }

// blobPolicy puts values into blob files from 8 KiB on, with the default write
// buffer. Pebble rewrites those files when a fifth of their total size is
// garbage.
func (db *DB) blobPolicy() pebble.ValueSeparationPolicy {
	p := pebble.ValueSeparationPolicy{
		Enabled: db.defragmenting.Load() == 0, MinimumSize: max(int(db.options.MemTable>>10), maxInline),
		RewriteMinimumAge: time.Minute, TargetGarbageRatio: 0.2,
		// A file has values of consecutive writes, so a table may refer to many.
		MaxBlobReferenceDepth: 1000,
	}
	db.retries.mu.Lock()
	defer db.retries.mu.Unlock()
	if db.Err() != nil || time.Now().Before(db.retries.nextRewrite) {
		p.TargetGarbageRatio = 1 // no rewrites
	}
	return p
}

// rewritePause follows the failed rewrite of a blob file. Pebble would retry at
// once, and each attempt leaves an open file behind until the next start.
const rewritePause = time.Hour

// blobRewritten handles the result of a rewrite, which Pebble ignores.
func (db *DB) blobRewritten(info pebble.BlobFileRewriteInfo) {
	if info.Err == nil || errors.Is(info.Err, pebble.ErrCancelledCompaction) {
		return
	}
	db.options.Logger.Warn("the store cannot reclaim the space of a blob file", "dir", db.options.Dir, "retry", rewritePause, "error", info.Err)
	db.retries.mu.Lock()
	defer db.retries.mu.Unlock()
	db.retries.nextRewrite = time.Now().Add(rewritePause)
}

// checkBlobSizes returns an error if the blob files are smaller than Pebble's
// manifest says. Pebble would open the database, and panic at a later read.
func (db *DB) checkBlobSizes() error {
	for {
		want := db.pebble.Metrics().BlobFiles.LiveSize
		found, err := db.blobSizes()
		if err != nil || found >= want {
			return err
		}
		if want == db.pebble.Metrics().BlobFiles.LiveSize { // or a compaction has removed a file
			return fmt.Errorf("a blob file is missing or truncated: they have %d bytes, expected %d", found, want)
		}
	}
}

func (db *DB) blobSizes() (total uint64, err error) {
	fs, dir := db.options.FS, db.options.Dir
	names, err := fs.List(dir)
	for _, name := range names {
		if !isBlob(name) {
			continue
		}
		if info, err := fs.Stat(fs.PathJoin(dir, name)); err == nil {
			total += uint64(info.Size())
		} else if !errors.Is(err, os.ErrNotExist) {
			return 0, err
		}
	}
	return total, err
}

// blobFS fails the DB when it opens a blob file that is missing or has a corrupt
// footer. Pebble would panic without naming the file or the cause.
type blobFS struct{ retryingFS }

func (fs blobFS) Open(name string, options ...vfs.OpenOption) (vfs.File, error) {
	file, err := fs.retryingFS.Open(name, options...)
	if !isBlob(name) {
		return file, err
	}
	if err == nil {
		if err = checkFooter(file); err == nil {
			return file, nil
		}
		_ = file.Close() // it was only read
	}
	if pebble.IsCorruptionError(err) || errors.Is(err, os.ErrNotExist) {
		err = errors.New(name + ": " + err.Error()) // not wrapped, so that Pebble does not recognize it
		fs.db.ok(err)
	}
	return nil, err
}

func checkFooter(file vfs.File) error {
	readable, err := sstable.NewSimpleReadable(file)
	if err == nil {
		_, err = blob.NewFileReader(context.Background(), readable, blob.FileReaderOptions{})
	}
	return err
}
