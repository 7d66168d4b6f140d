package named

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/replicated"
)

// commandLog is the workload of package replicated.
type commandLog struct {
	w *sim.World
	// commands are those that any node has applied, in order.
	commands           []string
	sent, acknowledged int
}

func (l *commandLog) start(p *sim.Process, c replicated.Config) (*node, error) {
	n, err := replicated.Start(p.Stopping, &counter{log: l}, c)
	if err != nil {
		return nil, err
	}
	write := func(ctx context.Context) error { return l.write(ctx, n) }
	return &node{Node: n, wait: n.Wait, work: write, verify: write}, nil
}

// write checks that a new command follows all that were acknowledged before.
func (l *commandLog) write(ctx context.Context, n *replicated.Node) error {
	l.sent++
	command, before := strconv.Itoa(l.sent), l.acknowledged
	result, err := n.Do(ctx, command)
	if err != nil {
		return err
	}
	position := slices.Index(l.commands, command) + 1
	if position <= before || result != strconv.Itoa(position) {
		l.w.Failf("nothing acknowledged is lost", "command %s is at position %d and returns %s, after position %d was acknowledged", command, position, result, before)
	}
	l.acknowledged = max(l.acknowledged, position)
	return nil
}

// counter counts its commands, and compares them with those of all other replicas.
type counter struct {
	log   *commandLog
	count int
}

func (c *counter) Apply(_ uint64, command string) string {
	if c.count == len(c.log.commands) {
		c.log.commands = append(c.log.commands, command)
	}
	if first := c.log.commands[c.count]; first != command {
		c.log.w.Failf("replicas agree", "the commands %s and %s are both at position %d", first, command, c.count+1)
	}
	c.count++
	return strconv.Itoa(c.count)
}

func (c *counter) Snapshot() io.WriterTo { return strings.NewReader(strconv.Itoa(c.count)) }

func (c *counter) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.count)
	return err
}
