package processes

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/twopc"
)

// ledger is a resource manager with a file of its own: a list of the work that
// was committed. Work is a number, whose last digit is the lock that it needs.
type ledger struct {
	mu      sync.Mutex
	file    disk.File
	size    int64
	entries map[string]bool
	locks   map[byte]twopc.Txn
}

const (
	ledgerFile = "ledger"
	// entrySize is the size of each entry in the file. It divides the size of a
	// sector, so a crash keeps an entry or loses it.
	entrySize = 32
)

func openLedger(root disk.Folder) (*ledger, error) {
	folder, err := root.Sub("application")
	if err != nil {
		return nil, err
	}
	l := &ledger{entries: map[string]bool{}, locks: map[byte]twopc.Txn{}}
	if l.file, err = folder.Open(ledgerFile); errors.Is(err, fs.ErrNotExist) {
		l.file, err = folder.Create(ledgerFile)
	}
	if err != nil {
		return nil, err
	}
	// What a killed process has left may not be durable yet.
	if err := errors.Join(l.read(), l.file.Sync(), folder.Sync()); err != nil {
		return nil, errors.Join(err, l.file.Close())
	}
	return l, nil
}

// read reads the entries up to the first one that is not complete.
func (l *ledger) read() error {
	size, err := l.file.Size()
	for entry := make([]byte, entrySize); err == nil && l.size+entrySize <= size; l.size += entrySize {
		if _, err = l.file.ReadAt(entry, l.size); err != nil || entry[entrySize-1] != '\n' {
			break
		}
		l.entries[strings.TrimSpace(string(entry))] = true
	}
	return err
}

// Enlist implements group.Manager.
func (l *ledger) Enlist(t twopc.Txn, work string) (string, error) { return "", l.Restore(t, work) }

// Restore implements group.Manager. If two branches in doubt need one lock, it
// fails, and that ends the run.
func (l *ledger) Restore(t twopc.Txn, work string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	lock := work[len(work)-1]
	if holder, taken := l.locks[lock]; taken {
		return fmt.Errorf("%v has the lock %c", holder, lock)
	}
	l.locks[lock] = t
	return nil
}

// Commit implements group.Manager.
func (l *ledger) Commit(t twopc.Txn, work string) error {
	if err := l.add(work); err != nil {
		return err
	}
	return l.Abort(t)
}

func (l *ledger) add(work string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.entries[work] {
		return nil
	}
	if _, err := l.file.WriteAt(fmt.Appendf(nil, "%*s\n", entrySize-1, work), l.size); err != nil {
		return err
	}
	if err := l.file.Sync(); err != nil {
		return err
	}
	l.size, l.entries[work] = l.size+entrySize, true
	return nil
}

// Abort implements group.Manager.
func (l *ledger) Abort(t twopc.Txn) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	maps.DeleteFunc(l.locks, func(_ byte, holder twopc.Txn) bool { return holder == t })
	return nil
}

// Forget implements group.Manager.
func (l *ledger) Forget(twopc.Txn) {}

// list returns all entries. It fails while a lock is held.
func (l *ledger) list() (string, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.locks) > 0 {
		return "", fmt.Errorf("%d locks are held", len(l.locks))
	}
	return strings.Join(slices.Sorted(maps.Keys(l.entries)), " "), nil
}
