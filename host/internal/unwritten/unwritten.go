// Package unwritten reports the writes to a data directory that have failed.
//
// Many parts of a node outlast such a failure: they retry, or do without the file. They all
// write through one Folder of a Watcher, so that none can fail without a trace in the status.
package unwritten

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/internal/shortage"
)

const (
	// reportTime is how long a failure is reported, unless the file is written after all.
	// A part that retries does so sooner.
	reportTime = 30 * time.Second
	// maxFiles limits the failures that are kept. They mostly have one cause.
	maxFiles = 64
)

// Watcher has the recent failures. It is safe for concurrent use.
type Watcher struct {
	rt *sched.Scheduler

	mu       sync.Mutex
	failures map[string]failure // by the path within the data directory
}

type failure struct {
	err error
	at  time.Time
}

// New returns a Watcher without failures.
func New(rt *sched.Scheduler) *Watcher { return &Watcher{rt: rt, failures: map[string]failure{}} }

// Note takes the result of writing a whole file. nil ends the report of that file.
func (w *Watcher) Note(path string, err error) {
	if err != nil {
		w.noteFailure(path, err)
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.failures, path)
}

// NoteRoom ends the reports of a shortage, after a sign that it is over. Some files are
// never written again, such as that of a snapshot which a later one replaces.
func (w *Watcher) NoteRoom() {
	w.mu.Lock()
	defer w.mu.Unlock()
	maps.DeleteFunc(w.failures, func(_ string, f failure) bool { return shortage.Is(f.err) })
}

// noteFailure takes the result of one step, whose success shows nothing.
func (w *Watcher) noteFailure(path string, err error) {
	// Callers try names on purpose, and those errors are not the disk's.
	if err == nil || errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrExist) {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dropOld()
	if _, isKnown := w.failures[path]; isKnown || len(w.failures) < maxFiles {
		w.failures[path] = failure{err, w.rt.Now()}
	}
}

// dropOld needs w.mu.
func (w *Watcher) dropOld() {
	maps.DeleteFunc(w.failures, func(_ string, f failure) bool { return w.rt.Since(f.at) > reportTime })
}

// Problems describes the recent failures in one line, or returns nil.
func (w *Watcher) Problems() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.dropOld()
	if len(w.failures) == 0 {
		return nil
	}
	paths := slices.Sorted(maps.Keys(w.failures))
	what := paths[0]
	if len(paths) > 1 {
		what = fmt.Sprintf("%s and %d more files", what, len(paths)-1)
	}
	err := w.failures[paths[0]].err
	remedy := cmp.Or(shortage.Remedy(err), "check the disk, and the permissions of the data directory")
	return []string{fmt.Sprintf("the node could not write %s: %v; %s", what, err, remedy)}
}
