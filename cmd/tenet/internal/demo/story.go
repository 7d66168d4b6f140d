package demo

import (
	"context"
	"fmt"
	"strings"

	"github.com/tenet-go/tenet/internal/check/proctree"
	"github.com/tenet-go/tenet/replicated"
)

// maxEvents is the number of events that the story keeps.
const maxEvents = 40

// story tells in plain text what has happened.
type story struct {
	events []event
	// term is the highest one whose leader has been announced.
	term uint64
	// returning marks the nodes that are back after a fault, and have not caught up.
	returning [nodeCount]bool
}

// event is a line of the story.
type event struct {
	// At is in seconds.
	At   float64 `json:"at"`
	Tone tone    `json:"tone"`
	Text string  `json:"text"`
}

// tone says whether an event is bad or good for the cluster.
type tone string

const (
	fault    tone = "fault"
	progress tone = "progress"
)

// tell adds an event. The caller holds the lock.
func (d *demo) tell(t tone, format string, args ...any) {
	e := event{At: d.now().Seconds(), Tone: t, Text: fmt.Sprintf(format, args...)}
	d.story.events = appendLimited(d.story.events, e, maxEvents)
}

// watch asks the node at a place for its status, and tells what has changed.
func (d *demo) watch(ctx context.Context, p place) {
	d.mu.Lock()
	asked := d.cluster.nodes[p].process
	d.mu.Unlock()
	if asked == nil {
		return
	}
	status, err := d.caller.status(ctx, d.addresses[p])

	d.mu.Lock()
	defer d.mu.Unlock()
	n := &d.cluster.nodes[p]
	switch {
	case n.process != asked || n.condition != running:
		// The user has killed or paused the node meanwhile.
	case hasExited(asked):
		d.reportExit(p)
	case err != nil:
		n.responds = false
	default:
		d.update(p, status)
	}
}

func hasExited(p *proctree.Process) bool {
	select {
	case <-p.Done:
		return true
	default:
		return false
	}
}

// reportExit reports a node that the demo has not killed.
func (d *demo) reportExit(p place) {
	n := &d.cluster.nodes[p]
	d.cluster.kill(p)
	// A new node gives up if no member responds. A supervisor would start it again.
	if n.joining && strings.Contains(n.log.String(), "cannot join") && d.cluster.start(p) == nil {
		d.tell(fault, "Node %d has reached no member, so it could not join. It tries again.", n.config.ID)
		return
	}
	d.tell(fault, "Node %d has exited unexpectedly. The terminal shows the end of its log.", n.config.ID)
	fmt.Fprintf(d.warnings, "node %d has exited unexpectedly:%s\n", n.config.ID, proctree.Excerpt(n.log.String()))
}

// update stores a node's new status.
func (d *demo) update(p place, status replicated.Status) {
	n := &d.cluster.nodes[p]
	wasLeader := n.responds && n.status.Role == "leader"
	n.status = status
	n.responds = true

	if status.Role == "leader" && status.Term > d.story.term {
		d.story.term = status.Term
		d.story.returning[p] = false
		d.tell(progress, "Node %d has won the election of term %d. It now orders all writes.", status.ID, status.Term)
	}
	if wasLeader && status.Role != "leader" && d.cluster.runningOnSide(n.apart) < majority {
		d.tell(fault, "Node %d has stepped down, because it cannot reach a majority.", status.ID)
	}
	if d.story.returning[p] && d.hasCaughtUp(p) {
		d.story.returning[p] = false
		d.tell(progress, "Node %d has caught up with node %d, the leader.", status.ID, status.Leader)
	}
}

// hasCaughtUp reports whether a follower has applied what the leader last reported
// as committed. The leader's report is older, so a healthy follower soon passes it.
func (d *demo) hasCaughtUp(p place) bool {
	at, found := d.cluster.leader()
	if !found || at == p {
		return false
	}
	follower := &d.cluster.nodes[p]
	leader := &d.cluster.nodes[at]
	if follower.apart != leader.apart || follower.status.Leader != leader.config.ID {
		return false
	}
	return follower.status.Applied >= leader.status.Committed
}
