//go:build extended

package released

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

// gossipers is a cluster of detector/gossip. The addresses in peers are for UDP.
type gossipers struct {
	*processes
	key        string
	meta       map[machine.NodeID]string
	broadcasts int
}

// mixGossip upgrades four members. A member of each version joins through a
// seed of the other, leaves, and fails, while both versions watch.
func mixGossip(key string) func(t *testing.T, old, current program) {
	return func(t *testing.T, old, current program) {
		c := &gossipers{processes: newProcesses(t, 4), key: key, meta: map[machine.NodeID]string{}}
		c.join(1, old, 1)
		c.join(2, current, 1)
		c.join(3, old, 2)
		c.join(4, old, 2)
		c.exchange()

		c.depart(3, graceful, "left")
		c.join(3, current, 1)
		c.depart(4, kill, "failed")
		c.join(4, current, 1)
		c.exchange()

		c.depart(3, graceful, "left")
		c.depart(4, kill, "failed")

		// The last old member.
		c.depart(1, graceful, "left")
		c.join(1, current, 2)
		c.exchange()
		c.awaitNoProblems()
	}
}

func memberName(id machine.NodeID) string { return fmt.Sprint("member-", id) }

func (c *gossipers) join(id machine.NodeID, p program, seed machine.NodeID) {
	c.meta[id] = "runs " + p.version
	c.running[id] = startProcess(c.T, p, "gossip",
		"--name", memberName(id), "--meta", c.meta[id], "--key", c.key,
		"--listen", c.peers[id], "--seed", c.peers[seed], "--http", c.endpoints[id])
	c.awaitMembers()
}

// awaitMembers waits until each member lists exactly the running ones, with
// their addresses and metadata.
func (c *gossipers) awaitMembers() {
	var want string
	for _, id := range c.peers.IDs() {
		if c.running[id] != nil {
			want += fmt.Sprintln(memberName(id), c.peers[id], c.meta[id])
		}
	}
	for id := range c.running {
		c.awaitResponse(c.endpoint(id), "/members", "", want)
	}
}

// exchange makes each member change its metadata and broadcast, and waits until
// all others have both.
func (c *gossipers) exchange() {
	for id := range c.running {
		c.meta[id] += ", changed"
		c.awaitResponse(c.endpoint(id), "/set-meta", c.meta[id], "")
	}
	c.awaitMembers()

	c.broadcasts++
	payload := fmt.Sprint("message-", c.broadcasts)
	for from := range c.running {
		c.await("a broadcast", func(ctx context.Context) error {
			// Delivery is best effort, so each attempt sends it again.
			if _, err := c.endpoint(from).post(ctx, "/broadcast", payload); err != nil {
				return err
			}
			return c.allOthersSaw(ctx, from, func(lines []string) bool { return slices.Contains(lines, "broadcast "+payload) })
		})
	}
	c.Logf("%v: metadata and broadcasts reach all members", c.versions())
}

// depart stops a member, and waits until all others report that with the event.
func (c *gossipers) depart(id machine.NodeID, stop func(*process) error, event string) {
	version := c.running[id].version
	require.NoError(c, stop(c.running[id]))
	delete(c.running, id)
	c.awaitMembers()
	c.await("the event "+event, func(ctx context.Context) error {
		return c.allOthersSaw(ctx, id, func(lines []string) bool {
			// A broadcast may arrive after its sender's departure.
			events := slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "broadcast") })
			return len(events) > 0 && events[len(events)-1] == event
		})
	})
	c.Logf("%v: all report that a member of %s has %s", c.versions(), version, event)
}

// allOthersSaw returns an error unless ok accepts what each other member has
// observed about one member, oldest first.
func (c *gossipers) allOthersSaw(ctx context.Context, about machine.NodeID, ok func(lines []string) bool) error {
	for id := range c.running {
		if id == about {
			continue
		}
		seen, err := c.endpoint(id).post(ctx, "/seen", "")
		if err != nil {
			return err
		}
		var lines []string
		for line := range strings.SplitSeq(seen, "\n") {
			if rest, found := strings.CutPrefix(line, memberName(about)+" "); found {
				lines = append(lines, rest)
			}
		}
		if !ok(lines) {
			return fmt.Errorf("%s has seen:\n%s", memberName(id), seen)
		}
	}
	return nil
}
