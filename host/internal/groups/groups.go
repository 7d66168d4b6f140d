// Package groups tracks which groups of a host run or were closed, and passes each
// request for a summary to whoever has the group's records.
package groups

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/internal/catalog"
	"github.com/tenet-go/tenet/host/internal/lifecycle"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// ErrRunning is host.ErrRunning.
var ErrRunning = errors.New("already runs on this host")

// ClosedError is the error of a group that was closed, on a host that runs.
type ClosedError uint64

func (id ClosedError) Error() string { return fmt.Sprintf("host: group %d was closed", uint64(id)) }

// Unwrap returns lifecycle.ErrClosed.
func (ClosedError) Unwrap() error { return lifecycle.ErrClosed }

// Config connects a Table to its host.
type Config[G any] struct {
	// Err returns why the host has stopped, or nil.
	Err func() error
	// Destroyed reports whether a group's ID can never be used again.
	Destroyed func(id uint64) bool
	// BeginReplace is wal.Log.BeginReplace.
	BeginReplace func(id uint64) (finish func([]machine.Record))
	// SummarizeRunning requests a summary from a running group. It must not block.
	SummarizeRunning func(*G)
	// CopyUnopened rewrites the records of a group that has never run. It may block.
	CopyUnopened func(id uint64)
}

// Table has the groups of a host. G is the host's type for a group. A Table is safe for
// concurrent use.
type Table[G any] struct {
	rt     *sched.Scheduler
	config Config[G]

	mu      sync.RWMutex
	running map[uint64]*G
	// closed has the storage of the groups that were closed. Their records stay in the
	// log, and must be summarized like those of other groups: otherwise they would keep
	// all later files of the log. The storage is nil if Block has closed the group.
	closed map[uint64]machine.Durable
}

// New returns a Table without groups.
func New[G any](rt *sched.Scheduler, c Config[G]) *Table[G] {
	return &Table[G]{rt: rt, config: c, running: map[uint64]*G{}, closed: map[uint64]machine.Durable{}}
}

// Get returns a running group, or nil.
func (t *Table[G]) Get(id uint64) *G {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.running[id]
}

// Running returns the running groups, by ascending ID.
func (t *Table[G]) Running() []*G {
	t.mu.RLock()
	defer t.mu.RUnlock()
	var all []*G
	for _, id := range slices.Sorted(maps.Keys(t.running)) {
		all = append(all, t.running[id])
	}
	return all
}

// CheckStartable returns why a group cannot start, or nil.
func (t *Table[G]) CheckStartable(id uint64) error {
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.checkStartable(id)
}

func (t *Table[G]) checkStartable(id uint64) error {
	if err := t.config.Err(); err != nil {
		return err
	}
	_, closed := t.closed[id]
	switch {
	case t.config.Destroyed(id):
		return fmt.Errorf("host: group %d: %w", id, catalog.ErrDestroyed)
	case t.running[id] != nil:
		return fmt.Errorf("host: group %d %w", id, ErrRunning)
	case closed:
		return fmt.Errorf("%w: reopen the host to start it again", ClosedError(id))
	}
	return nil
}

// Start calls start if the group can start, and adds the group unless that fails. All
// other calls wait meanwhile, so a lookup finds the group as soon as its goroutine has
// done anything. start must not wait, or use the Table.
func (t *Table[G]) Start(id uint64, g *G, start func() error) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if err := t.checkStartable(id); err != nil {
		return err
	}
	if err := start(); err != nil {
		return err
	}
	t.running[id] = g
	return nil
}

// Close records that a running group has stopped, and takes over its storage.
func (t *Table[G]) Close(id uint64, g *G, storage machine.Durable) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.running[id] != g {
		return // a second Close must not bring back a group that was removed since
	}
	delete(t.running, id)
	t.closed[id] = storage
}

// Block keeps a group from starting. It fails if the group runs.
func (t *Table[G]) Block(id uint64) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.running[id] != nil {
		return fmt.Errorf("host: group %d %w: close it first", id, ErrRunning)
	}
	if _, closed := t.closed[id]; !closed {
		t.closed[id] = nil
	}
	return nil
}

// Remove forgets a closed group that was destroyed.
func (t *Table[G]) Remove(id uint64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.closed, id)
}

// Summarize has a group's records rewritten. It is the log's Summarize, and leaves all
// I/O to other goroutines, because all groups wait for the log's.
func (t *Table[G]) Summarize(id uint64) {
	t.mu.RLock()
	defer t.mu.RUnlock()
	if g := t.running[id]; g != nil {
		t.config.SummarizeRunning(g)
		return
	}
	storage, closed := t.closed[id]
	if !closed {
		t.rt.Go(func() { t.config.CopyUnopened(id) })
		return
	}
	if s, ok := storage.(machine.Summarized); ok {
		finish := t.config.BeginReplace(id)
		t.rt.Go(func() { finish(s.Records()) })
	}
}
