package host

import (
	"fmt"
	"sync"

	"github.com/tenet-go/tenet/machine"
)

// unopened tracks the groups that have records in the log but were never passed
// to Host.Recover, such as those of a retired application. The host has no
// codec for them, so it copies their records unchanged. Otherwise they would
// pin all later log segments.
type unopened struct {
	mu     sync.Mutex
	opened map[uint64]bool
	// records has those that were rewritten. The log cannot read them again.
	records map[uint64][]machine.Record
	// postponed are rewritten once a group runs. Until then the log does not grow,
	// and on a full disk the write could keep the node from starting (H14).
	postponed []uint64
	running   bool
}

// encoded is a record as the log has it.
type encoded []byte

func (r encoded) AppendTo(b []byte) []byte { return append(b, r...) }
func (r encoded) String() string           { return fmt.Sprintf("a record of %d bytes", len(r)) }

// rewrite copies the records of a group, unless it was opened.
func (h *Host) rewrite(group uint64) {
	u := &h.unopened
	h.rt.Lock(&u.mu)
	defer u.mu.Unlock()
	if !u.running {
		u.postponed = append(u.postponed, group)
		return
	}
	if u.opened[group] || h.Destroyed(group) {
		return
	}
	records, read := u.records[group]
	if !read {
		err := h.log.Replay(group, func(b []byte) error {
			records = append(records, encoded(b))
			return nil
		})
		if err != nil {
			if h.Err() == nil {
				h.config.Logger.Warn("cannot read the records of an unopened group, so old log segments cannot be freed", "group", group, "error", err)
			}
			return
		}
		u.records[group] = records
	}
	h.log.Replace(group, records)
}

// resume requests the summaries that were postponed until a group runs.
func (h *Host) resume() {
	u := &h.unopened
	h.rt.Lock(&u.mu)
	groups := u.postponed
	u.postponed, u.running = nil, true
	u.mu.Unlock()
	for _, group := range groups {
		h.summarize(group)
	}
}

// replay opens a group: it calls f with each of its records.
func (h *Host) replay(group uint64, f func([]byte) error) error {
	u := &h.unopened
	h.rt.Lock(&u.mu)
	u.opened[group] = true
	records, read := u.records[group]
	u.mu.Unlock()
	if !read {
		return h.log.Replay(group, f)
	}
	for _, r := range records {
		if err := f(r.(encoded)); err != nil {
			return err
		}
	}
	return nil
}

// started forgets the records of a group, whose storage has them.
func (h *Host) started(group uint64) {
	u := &h.unopened
	h.rt.Lock(&u.mu)
	defer u.mu.Unlock()
	delete(u.records, group)
}
