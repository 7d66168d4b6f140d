package etcdsnapshot

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/tenet-go/tenet/internal/datadir"
	"github.com/tenet-go/tenet/kv/client"
	"github.com/tenet-go/tenet/replicated"
)

// Options modify a restore. They must be the same on all members.
type Options struct {
	// SkipHashCheck accepts a file whose checksum is missing or wrong.
	SkipHashCheck bool
	// Bump, if not 0, is added to the revision, and the history is compacted at
	// the result.
	Bump uint64
	// KeepRevision continues at the snapshot's revision, with its history. Without it
	// or Bump, the first start skips all revisions that the old cluster may have issued.
	KeepRevision bool
}

// Summary describes what a restore has imported.
type Summary struct {
	Revision, Compacted        uint64
	Keys, Leases, Users, Roles int
}

// Restore creates the data directory node.Dir from the snapshot file at path.
// The directory must be missing or empty, and is so again after an error.
// Progress and warnings go to node.Logger.
func Restore(ctx context.Context, path string, node replicated.Config, o Options) (_ Summary, err error) {
	before, err := os.ReadDir(node.Dir)
	missing := errors.Is(err, fs.ErrNotExist)
	if err != nil && !missing {
		return Summary{}, err
	}
	for _, entry := range before {
		if entry.Name() != "lost+found" {
			return Summary{}, fmt.Errorf("the data directory %s is not empty: choose another, or remove it", node.Dir)
		}
	}
	if err := os.MkdirAll(node.Dir, 0o700); err != nil {
		return Summary{}, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, undo(node.Dir, missing))
		}
	}()
	im := newImporter(ctx, path, node)
	defer im.close()
	if err := im.read(o); err != nil {
		return Summary{}, err
	}
	origin := im.head.Origin
	if !o.KeepRevision && o.Bump == 0 {
		origin = datadir.DerivedOrigin(origin, origin)
	}
	return im.create(node, origin)
}

func newImporter(ctx context.Context, path string, node replicated.Config) *importer {
	logger := cmp.Or(node.Logger, slog.New(slog.DiscardHandler))
	return &importer{source: source{path: path}, progress: progress{ctx: ctx, logger: logger}, byKey: sorter{dir: node.Dir}}
}

func (im *importer) close() {
	im.source.close()
	im.byKey.close()
}

// read checks and scans the file.
func (im *importer) read(o Options) error {
	err := guarded(func() error { return im.open(o.SkipHashCheck, &im.progress) })
	if err == nil {
		err = im.scan(o.Bump)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", im.path, err)
	}
	return nil
}

// create writes the node's files, after read. The store skips revisions unless origin is the
// one that its state has.
func (im *importer) create(node replicated.Config, origin string) (Summary, error) {
	node.Application, node.Logger = client.NewService().ApplicationName(), nil
	err := pipe(
		func(w io.Writer) error { return replicated.WriteBackup(w, origin, im) },
		func(r io.Reader) error { return replicated.Restore(node, r) })
	if im.refused != nil {
		err = fmt.Errorf("%s: %w", im.path, im.refused)
	}
	return im.summary, err
}

// undo removes what a restore has written.
func undo(dir string, created bool) error {
	if created {
		return os.RemoveAll(dir)
	}
	entries, err := os.ReadDir(dir)
	for _, entry := range entries {
		if entry.Name() != "lost+found" {
			err = errors.Join(err, os.RemoveAll(filepath.Join(dir, entry.Name())))
		}
	}
	return err
}

// errUnread is what the writer of a pipe gets once the reader has returned.
var errUnread = errors.New("the reader has stopped")

// pipe runs write and read concurrently, and returns the error of the one that
// failed first.
func pipe(write func(io.Writer) error, read func(io.Reader) error) error {
	r, w := io.Pipe()
	written := make(chan error)
	go func() {
		err := write(w)
		w.CloseWithError(err)
		written <- err
	}()
	err := read(r)
	r.CloseWithError(errUnread)
	if failed := <-written; failed != nil && (err == nil || !errors.Is(failed, errUnread)) {
		return failed
	}
	return err
}
