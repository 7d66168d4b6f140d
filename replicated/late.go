package replicated

import (
	"context"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/durations"
	"github.com/tenet-go/tenet/internal/lateness"
)

// connectLateness creates the meters of Status.Late. Reads and commands have their own,
// because a slow disk fails only the commands, however many reads succeed.
func (n *Node) connectLateness() {
	disk := func() lateness.Disk {
		times := n.host.Log().FrameTimes
		return lateness.Disk{Writes: times.Count, Took: times.Sum}
	}
	n.lateCommands = lateness.New(n.rt.Now(), disk)
	n.lateReads = lateness.New(n.rt.Now(), disk)
}

// observeCall passes a call of this process that has just ended to a meter.
func (n *Node) observeCall(ctx context.Context, m *lateness.Meter, begun time.Time, succeeded bool) {
	if until, limited := ctx.Deadline(); limited {
		m.Observe(begun, n.rt.Since(begun), until.Sub(begun), succeeded)
	}
}

// observeBatch is observeCall for a call of DoBatch, which counts once.
func (n *Node) observeBatch(ctx context.Context, begun time.Time, results []Result[string]) {
	succeeded := len(results) > 0
	for _, r := range results {
		succeeded = succeeded && r.Err == nil
	}
	n.observeCall(ctx, n.lateCommands, begun, succeeded)
}

// observeRequest is serve.HandlerConfig.Ended.
func (n *Node) observeRequest(begun time.Time, timeout time.Duration, readOnly, succeeded bool) {
	m := n.lateCommands
	if readOnly {
		m = n.lateReads
	}
	m.Observe(begun, n.rt.Since(begun), timeout, succeeded)
}

// describeLateness sets s.Late. It uses the fields about the leader and the application.
func (n *Node) describeLateness(s *Status) {
	describe := func(calls string, m *lateness.Meter) {
		f, failing := m.Failing(n.rt.Now())
		if !failing {
			return
		}
		s.Late = append(s.Late, fmt.Sprintf("%d of %d recent %s of group %d have missed or almost missed their deadlines of about %v: %s",
			f.Late, f.Calls, calls, n.number, durations.Rounded(f.Timeout, 10*time.Millisecond), s.causeOfLateness(f)))
	}
	describe("commands", n.lateCommands)
	describe("reads", n.lateReads)
}

// causeOfLateness returns the likely cause and its remedy. A node can measure only its
// own disk and application.
func (s *Status) causeOfLateness(f lateness.Failure) string {
	// A command can wait for several writes in a row, and so fail although each is
	// shorter than its timeout.
	significant := f.Timeout / 4
	write := max(f.DiskWrite, s.Log.Writing)
	switch {
	case write >= significant:
		return fmt.Sprintf("this node's disk takes %v for a write; check the disk, or stop the node if a majority remains",
			durations.Rounded(write, time.Millisecond))
	case s.ApplyLag >= significant:
		return fmt.Sprintf("this node's application is %v behind the log; make Apply faster, or reduce the load",
			durations.Rounded(s.ApplyLag, time.Millisecond))
	case s.Leader == 0:
		return "the node has no leader; check that a majority of the members runs, and that they reach each other"
	}
	return fmt.Sprintf("the likely cause is another member's disk or application, "+
		"or the links of the clients or of the leader, node %d; "+
		"look for a member with a high tenet_log_sync_duration_seconds or tenet_apply_lag_seconds, "+
		"and otherwise transfer leadership or allow longer deadlines", s.Leader)
}
