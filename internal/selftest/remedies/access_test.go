//go:build extended

package remedies

import (
	"io/fs"
	"path"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

// The remedies for files that are intact, but cannot be read. access_linux_test.go has
// real users and mounts.
var _ = register(
	unreadable("a missing permission", syscall.EACCES,
		"or give this user access to all of them, as with chown -R", "`chown -R` the directory"),
	unreadable("a read-only file system", syscall.EROFS,
		"mount the file system for writing, and retry", "mount it for writing"),
	unreadable("an I/O error", syscall.EIO,
		"keep the files, check the kernel log and the disk, and retry", "check the kernel log and the disk"),
	unreadable("a shortage of descriptors at a start", syscall.EMFILE,
		"the process lacks file descriptors or memory: retry, or raise its limits", "retry, or raise the limit"),
)

// unreadable returns the row for a cause that keeps a node from reading its files.
func unreadable(name string, cause syscall.Errno, advice, manual string) remedy {
	return remedy{
		name:   name,
		advice: []string{advice},
		manual: []quote{{failures, manual}},
		on:     []service{onRaft, onNames},
		cause: func(w *world) {
			w.stop(2)
			w.failReads(2, cause, func(string) bool { return true })
			w.failToStart(2)
			w.requireNothingCondemned()
		},
		follow: func(w *world) {
			w.servers[2].edit = nil
			w.start(2)
		},
		harmless: func(w *world) {
			w.stop(2)
			w.failReads(2, cause, func(file string) bool { return file == "IDENTITY" }) // its copy serves
			w.start(2)
			w.requireNothingCondemned()
		},
	}
}

// A start reads dozens of files and directories. Whichever of those reads fails, the node
// must not take that for corruption or absence: it has the only copy of its data.
func TestNoFailedReadCondemnsData(t *testing.T) {
	for _, s := range []service{onRaft, onMultiPaxos, onNames} {
		for name, lasts := range map[string]bool{"once": false, "for good": true} {
			t.Run(s.name+"/"+name, func(t *testing.T) {
				remedy{nodes: 1}.run(t, s, func(w *world) { failEachRead(w, lasts) })
			})
		}
	}
}

// failEachRead starts node 1 again and again, and each time lets a later read fail.
func failEachRead(w *world, lasts bool) {
	w.must(w.replica(1).Compact())
	w.write(1)
	w.stop(1)
	stopped := w.servers[1].disk
	refused := 0
	for first := 1; ; first++ {
		// Each start adds to the log, so each gets a copy of one disk.
		w.servers[1].disk = stopped
		w.servers[1].disk = w.copyDisk(1)
		reads := 0
		w.failReads(1, syscall.EMFILE, func(string) bool {
			reads++
			return reads == first || lasts && reads > first
		})
		w.launch(1)
		w.rt.Sleep(time.Second)
		p := w.servers[1].process
		w.stop(1)
		w.requireNothingCondemned()
		if p.err != nil && strings.Contains(p.err.Error(), syscall.EMFILE.Error()) {
			refused++
			require.ErrorContains(w.t, p.err, "raise its limits")
		}

		w.servers[1].edit = nil
		w.start(1)
		w.must(w.compareStates(w.ctx()))
		if reads < first {
			break
		}
		require.Less(w.t, first, 1000, "the node does not stop reading")
		w.stop(1)
	}
	require.Greater(w.t, refused, 10)
	w.checkArrival()
}

// requireNothingCondemned checks that no message has called data corrupt or lost, or
// advised to discard it.
func (w *world) requireNothingCondemned() {
	w.t.Helper()
	for _, verdict := range []string{
		"is corrupt", "was corrupt", "is missing", "is unusable", "data is lost", "replace the node", "delete ", "was written by",
	} {
		require.Empty(w.t, w.said.find(verdict))
	}
}

// failReads makes opens, reads and listings fail at a machine's next starts. fails gets
// the path below the data directory.
func (w *world) failReads(id nodeID, cause error, fails func(path string) bool) {
	f := &readFault{cause: cause, fails: fails}
	w.servers[id].edit = func(c *replicated.Config) { c.Folder = failingFolder{c.Folder, f, "."} }
}

type readFault struct {
	cause error
	mu    sync.Mutex // serializes the calls of fails
	fails func(path string) bool
}

func (f *readFault) at(op, path string) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.fails(path) {
		return &fs.PathError{Op: op, Path: path, Err: f.cause}
	}
	return nil
}

type failingFolder struct {
	disk.Folder
	fault *readFault
	path  string
}

func (f failingFolder) Scheduler() *sched.Scheduler { return sched.Of(f.Folder) }

func (f failingFolder) Open(name string) (disk.File, error) {
	full := path.Join(f.path, name)
	if err := f.fault.at("open", full); err != nil {
		return nil, err
	}
	file, err := f.Folder.Open(name)
	if err != nil {
		return nil, err
	}
	return failingFile{file, f.fault, full}, nil
}

func (f failingFolder) Sub(name string) (disk.Folder, error) {
	full := path.Join(f.path, name)
	if err := f.fault.at("stat", full); err != nil {
		return nil, err
	}
	sub, err := f.Folder.Sub(name)
	if err != nil {
		return nil, err
	}
	return failingFolder{sub, f.fault, full}, nil
}

func (f failingFolder) Names() ([]string, error) {
	if err := f.fault.at("readdir", f.path); err != nil {
		return nil, err
	}
	return f.Folder.Names()
}

func (f failingFolder) Subs() ([]string, error) {
	if err := f.fault.at("readdir", f.path); err != nil {
		return nil, err
	}
	return f.Folder.Subs()
}

type failingFile struct {
	disk.File
	fault *readFault
	path  string
}

func (f failingFile) ReadAt(b []byte, offset int64) (int, error) {
	if err := f.fault.at("read", f.path); err != nil {
		return 0, err
	}
	return f.File.ReadAt(b, offset)
}
