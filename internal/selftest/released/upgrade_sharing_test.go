//go:build extended

package released

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/loopback"
	"github.com/tenet-go/tenet/machine"
)

// feeds is a cluster of the program feed.go, with one client of each build.
type feeds struct {
	*processes
	// version is that of the application at the next start of a node.
	version              uint64
	oldClient, newClient endpoint
	sent                 int
	acknowledged         []string
}

// startFeeds starts the old build with version 1, and activates that.
func startFeeds(t *testing.T, old, current program) *feeds {
	c := &feeds{processes: newProcesses(t, 3), version: 1}
	c.args = func(id machine.NodeID) []string {
		return []string{"--http", c.endpoints[id], "--version", fmt.Sprint(c.version)}
	}
	c.startAll(old)
	c.oldClient = c.startClient(old)
	c.newClient = c.startClient(current)
	c.await("the activation", func(ctx context.Context) error { return c.client.Activate(ctx, 1) })
	return c
}

func (c *feeds) startClient(p program) endpoint {
	address := must(loopback.Addresses(1))[0]
	startProcess(c.T, p, "--http", address, "--dial", strings.Join(c.addresses(), ","))
	return endpoint(address)
}

// appendBatch sends a batch, and returns an error unless all commands succeed.
func (c *feeds) appendBatch(ctx context.Context, to endpoint) error {
	var commands []string
	for range 10 {
		c.sent++
		commands = append(commands, fmt.Sprint("command-", c.sent))
	}
	applied, err := to.post(ctx, "/append", strings.Join(commands, " "))
	if err != nil {
		return err
	}
	c.acknowledged = append(c.acknowledged, strings.Fields(applied)...)
	if applied != strings.Join(commands, " ") {
		return fmt.Errorf("the commands %v have the results %q", commands, applied)
	}
	return nil
}

// exercise lets each node lead while all nodes and clients send batches. It demands that
// each node then has every acknowledged command once, and returns countShared.
func (c *feeds) exercise() (shared int) {
	callers := []endpoint{c.oldClient, c.newClient}
	for id := range c.running {
		callers = append(callers, endpoint(c.endpoints[id]))
	}
	for id := range c.running {
		c.await("a leadership transfer", func(ctx context.Context) error { return c.client.Transfer(ctx, id) })
		for _, to := range callers {
			c.await("a batch", func(ctx context.Context) error { return c.appendBatch(ctx, to) })
		}
	}
	for id := range c.running {
		shared = max(shared, c.countShared(id))
	}
	return shared
}

// countShared checks the commands of a node, and returns how many have the index of another.
func (c *feeds) countShared(id machine.NodeID) int {
	var lines string
	c.await("a read", func(ctx context.Context) (err error) {
		lines, err = endpoint(c.endpoints[id]).read(ctx)
		return err
	})
	indexes, commands := map[string]bool{}, map[string]bool{}
	for line := range strings.Lines(lines) {
		index, command, _ := strings.Cut(strings.TrimSpace(line), " ")
		require.False(c, commands[command], "node %d has applied %s twice", id, command)
		indexes[index] = true
		commands[command] = true
	}
	for _, command := range c.acknowledged {
		require.True(c, commands[command], "node %d lacks %s", id, command)
	}
	return len(commands) - len(indexes)
}

// awaitSharing sends batches through a caller until one has shared an entry.
func (c *feeds) awaitSharing(to endpoint) {
	before := c.countShared(1)
	c.await("a shared entry", func(ctx context.Context) error {
		if err := c.appendBatch(ctx, to); err != nil {
			return err
		}
		if c.countShared(1) == before {
			return errors.New("each command has its own index")
		}
		return nil
	})
}

// startSharing upgrades to a version of the application that shares entries.
func startSharing(t *testing.T, old, current program) {
	c := startFeeds(t, old, current)
	c.version = 2
	for _, id := range c.peers.IDs() {
		c.stop(id, kill)
		c.start(id, current)
		require.Zero(t, c.exercise(), "entries are shared before the activation")
	}

	c.await("the activation", func(ctx context.Context) error { return c.client.Activate(ctx, 2) })
	c.awaitSharing(endpoint(c.endpoints[1]))
	c.awaitSharing(c.newClient)
	c.exercise()

	// The old build would skip the shared entries in its log.
	c.stop(3, graceful)
	c.version = 1
	c.start(3, old)
	c.await("the old build to stop", func(context.Context) error {
		if output := c.running[3].output(); !strings.Contains(output, "requires version 2") {
			return fmt.Errorf("its output is %q", output)
		}
		return nil
	})
	require.Error(t, c.running[3].cmd.Wait())
	c.version = 2
	c.start(3, current)
	c.exercise()
}

// shareInReusedVersion makes the mistake of asking for shared entries from a version that
// the old build has too. That build would not stop, so nothing may be shared beside it.
func shareInReusedVersion(t *testing.T, old, current program) {
	c := startFeeds(t, old, current)
	for _, id := range []machine.NodeID{1, 2} {
		c.stop(id, kill)
		c.start(id, current)
		require.Zero(t, c.exercise(), "entries are shared beside an old member")
	}

	// After a restart, no node knows the build of the member that is down.
	c.stop(3, graceful)
	for _, id := range []machine.NodeID{1, 2} {
		require.NoError(t, kill(c.running[id]))
		c.start(id, current)
	}
	require.Zero(t, c.exercise(), "entries are shared while an old member is down")

	c.start(3, current)
	c.awaitSharing(endpoint(c.endpoints[1]))
	c.exercise()
}
