// Package unopened copies forward the records of groups that a host never opens, such as
// those of a retired application. Otherwise they would pin all later log segments. The
// host has no codec for such a group, so its records are copied unchanged.
package unopened

import (
	"log/slog"
	"slices"
	"sync"

	"github.com/tenet-go/tenet/host/internal/summary"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Log is the part of wal.Log that a Copier uses.
type Log interface {
	Replay(group uint64, record func([]byte) error) error
	BeginReplace(group uint64) (finish func([]machine.Record))
	Remove(group uint64)
}

// Config connects a Copier to its host.
type Config struct {
	Log Log
	// Destroyed reports whether a group's ID can never be used again.
	Destroyed func(group uint64) bool
	// Err returns why the host has stopped, or nil.
	Err    func() error
	Logger *slog.Logger
}

// Copier is safe for concurrent use.
type Copier struct {
	rt     *sched.Scheduler
	config Config

	// mu is held while the log is read.
	mu     sync.Mutex
	opened map[uint64]bool
	// copied has the records of the groups that were copied. The log cannot read them
	// again.
	copied map[uint64][]machine.Record
	// postponed are copied once a group runs. Until then the log does not grow, and on a
	// full disk the write could keep the node from starting (scenario H14 in
	// mutants/scenarios.md).
	postponed []uint64
	resumed   bool
}

// New returns a Copier that postpones all copies until Resume.
func New(rt *sched.Scheduler, c Config) *Copier {
	return &Copier{rt: rt, config: c, opened: map[uint64]bool{}, copied: map[uint64][]machine.Record{}}
}

// Copy rewrites the records of a group, unless it was opened. It may read the disk.
func (c *Copier) Copy(group uint64) {
	c.rt.Lock(&c.mu)
	defer c.mu.Unlock()
	if !c.resumed {
		c.postponed = append(c.postponed, group)
		return
	}
	if c.opened[group] || c.config.Destroyed(group) {
		return
	}
	records, err := c.read(group)
	if err != nil {
		if c.config.Err() == nil {
			c.config.Logger.Warn("cannot read the records of an unopened group, "+
				"so old log segments cannot be freed",
				"group", group, "error", err)
		}
		return
	}
	// Unlike after Replace, the log may abandon the copy, as it must on a full disk. It
	// takes over the slice.
	finish := c.config.Log.BeginReplace(group)
	finish(slices.Clone(records))
}

// read returns the records of a group, from the log at the first call. The caller holds
// mu.
func (c *Copier) read(group uint64) ([]machine.Record, error) {
	if records, ok := c.copied[group]; ok {
		return records, nil
	}
	var records []machine.Record
	err := c.config.Log.Replay(group, func(b []byte) error {
		records = append(records, summary.Encoded(b))
		return nil
	})
	if err != nil {
		return nil, err
	}
	c.copied[group] = records
	return records, nil
}

// Resume ends the postponement, and returns the groups whose copies were postponed.
func (c *Copier) Resume() []uint64 {
	c.rt.Lock(&c.mu)
	defer c.mu.Unlock()
	groups := c.postponed
	c.postponed = nil
	c.resumed = true
	return groups
}

// Open calls f with each record of a group. The group is never copied afterwards.
func (c *Copier) Open(group uint64, f func([]byte) error) error {
	c.rt.Lock(&c.mu)
	c.opened[group] = true
	records, wasCopied := c.copied[group]
	c.mu.Unlock()

	if !wasCopied {
		return c.config.Log.Replay(group, f)
	}
	for _, r := range records {
		if err := f(r.(summary.Encoded)); err != nil {
			return err
		}
	}
	return nil
}

// Started drops the records of a group that starts, whose storage has them. It may wait
// for the disk.
func (c *Copier) Started(group uint64) {
	c.rt.Lock(&c.mu)
	defer c.mu.Unlock()
	delete(c.copied, group)
}

// Remove removes a destroyed group from the log. It holds the lock of Copy, so no copy
// that has begun can bring the records back.
func (c *Copier) Remove(group uint64) {
	c.rt.Lock(&c.mu)
	defer c.mu.Unlock()
	delete(c.opened, group)
	delete(c.copied, group)
	c.config.Log.Remove(group)
}
