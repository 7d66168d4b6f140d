package cluster

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"time"

	"github.com/tenet-go/tenet/host/transport"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/replicated"
)

const mib = 1 << 20

// bounds are those of the documentation, before they are scaled. They repeat the
// product's constants on purpose.
var bounds = map[sched.Gauge]int{
	sched.Inbox: 128 * mib, sched.SendQueue: 64 * mib, sched.Receiving: 64 * mib, sched.Serving: 256 * mib,
	sched.Queued: 16384, sched.QueuedBytes: 64 * mib,
	// A node whose backlog is full still applies what it has accepted before.
	sched.Backlog: 256 * mib,
}

const maxResults = 64 * mib

// minBacklog is the smallest backlog at which a follower refuses entries.
const minBacklog = 1 * mib

// trailing is how many entries a log keeps before its snapshot.
const trailing = 10_000

func (c *Cluster) scaled() bool { return c.w.Int("limits-divisor") > 1 }

// watchBounds scales the limits down, and checks each change of a queue.
func (c *Cluster) watchBounds() {
	w := c.w
	c.results = map[*sched.Scheduler]int{}
	c.admitted = map[*sched.Scheduler]int{}
	c.backlogs = map[*sched.Scheduler]int{}
	w.ScaleLimits(w.Int("limits-divisor"), func(s *sched.Scheduler, g sched.Gauge, size int) {
		bound := w.Scale(bounds[g])
		switch {
		case g == sched.Results: // they may exceed their bound for a while
			c.results[s] = size
			return
		case g == sched.Admitted:
			c.admitted[s] = size
			return
		case g == sched.Backlog && !c.consensus():
			return
		case g == sched.Backlog:
			c.backlogs[s] = size
			bound += 2 * w.Int("snapshot-bytes")
		}
		if size > bound {
			w.Failf("queues are bounded", "a node has %d %s, expected at most %d", size, g, bound)
		}
	})
}

// Backlog returns how many bytes waited for a node's application after its latest
// commit, and whether that is so much that the node must refuse further entries. Of
// several groups, it describes the one that has committed last.
func (c *Cluster) Backlog(n *Node) (size int, full bool) {
	size = c.backlogs[n.Scheduler]
	limit := max(2*c.w.Int("snapshot-bytes"), c.w.Scale(minBacklog))
	return size, size > limit
}

// checkIdle returns an error if a node without calls keeps too much.
func (c *Cluster) checkIdle(n *Node) error {
	if size, bound := c.results[n.Scheduler], c.w.Scale(maxResults); size > bound && c.w.Setting("log") != "replay" { // a cold standby applies nothing
		return fmt.Errorf("%s has %d %s, expected at most %d", n.Name, size, sched.Results, bound)
	}
	if size := c.admitted[n.Scheduler]; size > 0 {
		return fmt.Errorf("%s is idle and has %d %s", n.Name, size, sched.Admitted)
	}
	if bound := 40 + 10*len(c.w.Machines) + 16*len(c.groups(n)); n.Goroutines() > bound {
		return fmt.Errorf("%s is idle and has %d goroutines, expected at most %d", n.Name, n.Goroutines(), bound)
	}
	return nil
}

// CheckLogSize returns an error if a node's log is larger than "Size" in
// docs/internals/wal.md allows, given the size of the largest command.
func (c *Cluster) CheckLogSize(n *Node, largest int) error {
	const overhead = 64
	kept, segments := 0, 0
	for _, g := range n.Groups {
		s, err := g.Status()
		if err != nil || !c.consensus() {
			return err
		}
		kept += 4*max(c.w.Int("snapshot-bytes"), int(s.SnapshotBytes)) + (c.w.Scale(trailing)+1)*(largest+overhead)
		segments = s.Log.Segments
	}
	if bound := 5 + 4*kept/c.w.Int("segment-bytes"); segments > bound {
		return fmt.Errorf("the log of %s has %d segments, expected at most %d", n.Name, segments, bound)
	}
	return nil
}

// sendHalfRequests opens connections that fall silent within a request, and waits
// until the node has closed them or is silent itself.
func (c *Cluster) sendHalfRequests(f sim.Fault, m *sim.Machine) bool {
	p, r := c.console, f.Rand()
	return c.w.Call(p, 10*time.Second, func(ctx context.Context) error {
		var conns []net.Conn
		defer func() {
			for _, conn := range conns {
				conn.Close()
			}
		}()
		for range 1 + r.IntN(6) {
			conn, err := transport.Dial(ctx, p.Network, m.Address, "tenet", "client of group 1", nil)
			if err != nil {
				return err
			}
			conns = append(conns, conn)
			_ = conn.SetDeadline(p.Now().Add(10 * time.Second)) // the read below sees a failure
			_, _ = conn.Write(append(binary.BigEndian.AppendUint32(nil, replicated.MaxCommand), make([]byte, r.IntN(16<<10))...))
		}
		buffer := make([]byte, 1024)
		for _, conn := range conns {
			for err := error(nil); err == nil; _, err = conn.Read(buffer) {
				_ = conn.SetDeadline(p.Now().Add(10 * time.Second))
			}
		}
		return nil
	}) == nil
}
