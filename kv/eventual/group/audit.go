package group

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/outcome"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/machine"
)

// suspectPatience is how long an audit waits for suspects. After a power failure, a healthy
// peer needs a few seconds to notice that its connection to this node is dead.
const suspectPatience = 10 * time.Second

// ownerKey is one owner's copy of a key.
type ownerKey struct {
	owner machine.NodeID
	key   string
}

// audit follows a complete handoff. If the acknowledgments may stand for dropped values,
// it has each owner show each value. It returns why this node's copy must be kept,
// or "". After an error, the next call resumes it.
//
// An owner cannot tell whether a value that it lacks was replaced, or covered by a salvage.
// One owner is enough for the latter, because anti-entropy spreads what it covers.
func (s *Store) audit(ctx context.Context) (doubt string, _ error) {
	for {
		// The result is passed on a channel, since the function may run after Look has failed.
		result := make(chan []string, 1)
		err := s.group.Look(ctx, func(m machine.Machine) { result <- s.unshown(m.(*eventual.Node)) })
		if err != nil {
			return "", err
		}
		keys := <-sched.Wait(s.rt, result)
		if s.custody.lacksValue() {
			return "an owner lacks one of its eventual values, which was either replaced or given up during its absence", nil
		}
		if len(keys) == 0 {
			return "", nil
		}
		if suspects := s.peers.view.Load().suspects; len(suspects) > 0 {
			// They may never return, and the successor of this node may be their only spare.
			if s.custody.waitedForSuspects(s.rt.Now()) >= suspectPatience {
				return fmt.Sprintf("the nodes %v do not respond, and may have given up its eventual values", suspects), nil
			}
			s.rt.Sleep(settlePause)
			if ctx.Err() != nil {
				return "", fmt.Errorf("the nodes %v do not respond: %w", suspects, outcome.ContextErr(ctx))
			}
			continue
		}
		if err := s.requestValues(ctx, keys); err != nil {
			return "", fmt.Errorf("the owners have not shown all values: %w", err)
		}
	}
}

// unshown returns the keys that an owner has yet to show.
func (s *Store) unshown(n *eventual.Node) (keys []string) {
	c, data := s.custody, n.Data()
	c.mu.Lock()
	defer c.mu.Unlock()
	if !s.mayBeCovered(data.Ring()) {
		return nil
	}
	begins := c.awaited == nil
	if begins {
		c.awaited = map[ownerKey][]eventual.Sibling{}
	}
	for p := range s.config.Partitions {
		for _, e := range data.Entries(p) {
			awaited := false
			for _, owner := range data.Placement().Owners(p) {
				// A salvage does not keep an owner from accepting a tombstone.
				if begins && len(e.Siblings) > 0 {
					c.awaited[ownerKey{owner, e.Key}] = e.Siblings
				}
				awaited = awaited || c.awaited[ownerKey{owner, e.Key}] != nil
			}
			if awaited {
				keys = append(keys, e.Key)
			}
		}
	}
	return keys
}

// requestValues reads keys. A read asks all owners, and [custody.compare] gets each response.
func (s *Store) requestValues(ctx context.Context, keys []string) error {
	for _, key := range keys {
		deadline, _ := ctx.Deadline()
		read := host.Request{Op: eventual.Read{Key: key}, Cancel: eventual.Cancel{}, ReadOnly: true, Deadline: deadline}
		if err := failure(s.runner.Do(ctx, read)); err != nil {
			return err
		}
	}
	s.rt.Sleep(settlePause) // for the owners beyond the read quorum
	return outcome.ContextErr(ctx)
}

// compare checks an owner's entry against the values that it must show. c.mu is held.
func (c *custody) compare(owner machine.NodeID, shown eventual.Entry) {
	at := ownerKey{owner, shown.Key}
	for _, own := range c.awaited[at] {
		if !slices.ContainsFunc(shown.Siblings, func(s eventual.Sibling) bool { return s.Dot == own.Dot }) {
			c.missing = true
		}
	}
	delete(c.awaited, at)
}

func (c *custody) lacksValue() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.missing
}

// waitedForSuspects returns the time since its first call.
func (c *custody) waitedForSuspects(now time.Time) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.firstSuspected.IsZero() {
		c.firstSuspected = now
	}
	return now.Sub(c.firstSuspected)
}
