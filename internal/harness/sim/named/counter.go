package named

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/replicated"
)

// commandLog is the workload of package replicated. Its commands are the numbers
// from 1. Each cluster has its own history, which is known by its first command.
type commandLog struct {
	f    *fleet
	sent int
	// histories has the commands that any node has applied, in order, and
	// acknowledged the highest count that a client has received.
	histories    map[int][]int
	acknowledged map[int]int
}

func newCommandLog(f *fleet) *commandLog {
	return &commandLog{f: f, histories: map[int][]int{}, acknowledged: map[int]int{}}
}

// forget ends all histories, when no disk has them anymore.
func (l *commandLog) forget() {
	clear(l.histories)
	clear(l.acknowledged)
}

func (l *commandLog) start(p *sim.Process, c replicated.Config) (*node, error) {
	app := &counter{log: l}
	n, err := replicated.Start(p.Stopping, app, c)
	if err != nil {
		return nil, err
	}
	write := func(ctx context.Context) error { return l.write(ctx, n) }
	return &node{Node: n, wait: n.Wait, work: write, verify: write, counter: app}, nil
}

// write checks that a new command follows all that were acknowledged before.
func (l *commandLog) write(ctx context.Context, n *replicated.Node) error {
	l.sent++
	command := l.sent
	before := maps.Clone(l.acknowledged)
	result, err := n.Do(ctx, fmt.Sprint(command))
	if err != nil {
		return err
	}
	var at state
	_, _ = fmt.Sscan(result, &at.history, &at.position, &at.count) // or else the check fails
	position := slices.Index(l.histories[at.history], command) + 1
	if position == 0 || position != at.position || at.count <= before[at.history] {
		l.f.w.Failf(nothingIsLost, "command %d is at position %d and returns %+v, after the count %d was acknowledged", command, position, at, before[at.history])
	}
	l.acknowledged[at.history] = max(l.acknowledged[at.history], at.count)
	return nil
}

// backup is a backup of a counter.
type backup struct {
	file bytes.Buffer
	// count is the least that it must have.
	count int
}

// state is that of a counter.
type state struct {
	// history is the first command since the founding or the restore, and position
	// counts the commands from that one.
	history, position int
	// count includes the commands before a restore.
	count int
}

func (s state) encode() string { return fmt.Sprint(s.history, s.position, s.count) }

// counter counts its commands, and compares them with those of all other replicas.
type counter struct {
	log *commandLog
	state
}

func (c *counter) Apply(_ uint64, text string) string {
	var command int
	_, _ = fmt.Sscan(text, &command) // write has printed it
	l := c.log
	if l.histories[c.history] == nil {
		c.begin(command)
	}
	if c.position == len(l.histories[c.history]) {
		l.histories[c.history] = append(l.histories[c.history], command)
	}
	if first := l.histories[c.history][c.position]; first != command {
		l.f.w.Failf("replicas agree", "the commands %d and %d are both at position %d", first, command, c.position+1)
	}
	c.position++
	c.count++
	return c.encode()
}

// begin precedes the first command of a new or restored cluster.
func (c *counter) begin(command int) {
	f := c.log.f
	c.history = command
	c.position = 0
	if c.log.histories[command] == nil && len(c.log.histories) > 0 && !f.unprotected {
		f.w.Failf(oneCluster, "command %d is the first of a cluster, but other commands have been applied", command)
	}
	if f.restored != nil && c.count < f.restored.count && !f.unprotected {
		f.w.Failf(nothingIsLost, "a restored cluster has %d commands, but %d were acknowledged before the backup", c.count, f.restored.count)
	}
}

func (c *counter) Snapshot() io.WriterTo { return strings.NewReader(c.encode()) }

func (c *counter) Restore(r io.Reader) error {
	_, err := fmt.Fscan(r, &c.history, &c.position, &c.count)
	return err
}
