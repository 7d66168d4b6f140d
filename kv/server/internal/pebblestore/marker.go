package pebblestore

import (
	"errors"
	"strings"

	"github.com/cockroachdb/pebble/v2/vfs"
)

const markerPrefix = "marker."

// markerFS syncs the directory before and after Pebble creates a marker, which is
// an empty file whose name says which manifest or format is current.
//
// Pebble v2.1.7 creates a manifest, creates its marker and removes the old marker,
// and only then syncs the directory. A power loss may keep any of those changes
// without the others: see https://github.com/cockroachdb/pebble/pull/5915.
type markerFS struct{ blobFS }

func (fs markerFS) Create(name string, category vfs.DiskWriteCategory) (vfs.File, error) {
	if !strings.HasPrefix(fs.PathBase(name), markerPrefix) {
		return fs.blobFS.Create(name, category)
	}
	dir, err := fs.retry(func() (vfs.File, error) { return fs.OpenDir(fs.PathDir(name)) })
	if err != nil {
		return nil, err
	}
	defer dir.Close() //nolint:errcheck // Sync reports what matters

	// With a marker whose manifest is lost, the database does not open.
	if err := dir.Sync(); err != nil {
		return nil, err
	}
	marker, err := fs.blobFS.Create(name, category)
	if err != nil {
		return nil, err
	}
	// Pebble removes the old marker next. Without any, it takes the database for new.
	if err := dir.Sync(); err != nil {
		return nil, errors.Join(err, marker.Close())
	}
	return marker, nil
}
