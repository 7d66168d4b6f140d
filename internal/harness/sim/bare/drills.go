package bare

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// These times repeat the product's constants on purpose, rounded up for clock drift.
const (
	stallTimeout = 2200 * time.Millisecond
	silence      = 4500 * time.Millisecond // until a connection counts as lost
	maxBackOff   = 3200 * time.Millisecond // with its jitter
	// idleTimeout ends unused connections, and is the retry interval of the log.
	idleTimeout = 35 * time.Second
	// moment is ample for some round trips and syncs.
	moment = time.Second
)

// drill is the second phase of a run. It and the drills run in the main process.
func (c *cluster) drill() {
	c.w.Sleep(idleTimeout) // a slow link has delivered its backlog
	c.connectAll()
	c.exercise()
	c.checkIdle()
	pick(c, c.nodes...).checkOldSegments()
	for range 4 {
		pick(c, c.outage, c.outage, c.flakyDisk, c.flakyDisk, c.guests, c.stall, c.busyDisk, c.demandingCalls)(pick(c, c.nodes...)) //nolint:gocritic // repetition is weight
	}
	c.exercise()
	pick(c, c.nodes...).checkSmallLog()
	c.checkIdle()
	c.calmSince = 0
}

// checkHealth is checkIdle after a restart.
func (c *cluster) checkHealth() {
	c.connectAll()
	c.checkIdle()
	c.calmSince = 0
}

// inspectAll compares the disk of each node with what that has acknowledged.
func (c *cluster) inspectAll() {
	for _, n := range c.nodes {
		n.do(5*moment, func(context.Context) error {
			n.inspect()
			return nil
		})
	}
}

// do calls f in the node's process, where it must succeed.
func (n *node) do(timeout time.Duration, f func(context.Context) error) {
	if err := n.c.w.Call(n.Process, timeout, f); err != nil {
		n.c.w.Failf(liveness, "%s: %v", n.Name, errors.Join(err, n.host.Err()))
		n.c.w.Yield()
	}
}

// within demands that done becomes true in time.
func (n *node) within(d time.Duration, what string, done func() bool) {
	n.do(d, func(ctx context.Context) error { return n.await(ctx, what+" within "+d.String(), done) })
}

func (c *cluster) connectAll() {
	for _, n := range c.nodes {
		n.first().setPeers(c.w.Peers())
	}
	c.awaitCalm(maxBackOff + moment)
}

// awaitCalm demands that all nodes connect in time, and waits out the remaining backoff.
func (c *cluster) awaitCalm(d time.Duration) {
	c.nodes[0].within(d, "all nodes connect", func() bool { return !slices.ContainsFunc(c.nodes, (*node).disconnected) })
	c.w.Sleep(maxBackOff + moment)
	c.calmSince = c.w.Elapsed()
}

func (n *node) disconnected() bool {
	for _, peer := range n.host.Peers() {
		if !peer.Connected {
			return true
		}
	}
	return false
}

// exercise runs all operations at each node.
func (c *cluster) exercise() {
	for _, n := range c.nodes {
		for _, i := range n.Rand().Perm(len(operations)) {
			n.do(5*moment, func(ctx context.Context) error { return operations[i](n, ctx) })
		}
	}
}

// checkIdle demands that the nodes report no problem, and keep only what they need.
func (c *cluster) checkIdle() {
	c.w.Sleep(moment)
	for _, n := range c.nodes {
		n.do(moment, n.snapshot) // old blobs are removed when there is a new one
	}
	c.w.Sleep(3 * moment)
	for _, n := range c.nodes {
		for _, r := range slices.DeleteFunc(n.Resources(), func(r sched.Resource) bool { return r.InUse() == 0 }) {
			n.within(moment, "an idle node has no "+r.Name, func() bool { return r.InUse() == 0 })
		}
		log, problems := n.host.Log(), n.host.Problems()
		// A summary that the host has postponed by 5 s may be in progress. A report
		// that is stuck at the last write of the clients is older than a moment.
		n.demand(log.Writing < moment && log.Ahead == nil && len(problems) == 0, trueReports,
			"an idle host has been writing for %v, with the error %v and the problems %q", log.Writing, log.Ahead, problems)
		_, blobs := list(n.Folder, blobDir)
		blobs = slices.DeleteFunc(blobs, func(name string) bool { return name == "NOT-A-LOG" })
		n.demand(len(blobs) <= 2, bounded, "a group that needs two blobs has the files %v", blobs)
		// Two segments may be prepared, and two spare. A crash may have left the file "new".
		_, files := list(n.Folder, logDir)
		files = slices.DeleteFunc(files, func(name string) bool { return name == "new" })
		segments := len(n.segments())
		n.demand(segments <= log.Segments+2 && len(files) <= segments+2, bounded, "a log of %d segments has the files %v", log.Segments, files)
		// A blob may be arriving. A postponed summary opens more files, but only briefly.
		if hasNoLeak := func() bool { return n.openFiles <= len(n.segments())+1 }; !hasNoLeak() {
			c.w.Sleep(moment)
			n.demand(hasNoLeak(), bounded, "%d files are open, and the log has the segments %v", n.openFiles, n.segments())
		}
	}
}

// outage takes a node away, and checks what another reports, and how soon they reconnect.
func (c *cluster) outage(n *node) {
	kind, victim := pick(c, "kill", "stop", "power", "isolate", "isolate"), n.next()
	n.checkPeers()
	c.calmSince, n.changes, n.stops = 0, 0, 0
	end := c.w.Begin(kind, c.w.Machines[victim-1])
	n.within(silence, "a lost peer is reported", n.disconnected)
	n.checkPeers()
	since := n.peers[victim].Since
	c.w.Sleep(silence + n.Jitter(idleTimeout))
	n.demand(n.host.Peers()[victim].Since.Equal(since), trueReports, "Since changes while node %d stays away", victim)
	stops := 0
	if kind == "kill" || kind == "stop" {
		stops = 1
	}
	n.demand(n.changes == 1 && n.stops == stops, trueReports, "after the fault %s, PeerChanged is called %d times and PeerStopped %d times", kind, n.changes, n.stops)
	end()
	if kind == "isolate" {
		c.awaitCalm(maxBackOff + moment)
	} else {
		c.w.Await("the node restarts", func() bool { return !c.nodes[victim-1].Killed() && c.nodes[victim-1].ready })
		c.awaitCalm(moment) // its connection ends the backoff
	}
	n.demand(n.changes > 1, trueReports, "PeerChanged is not called for a new connection")
	for range 2 { // a connection that has lasted resets the backoff
		c.calmSince = 0
		for _, open := range n.conns {
			_ = open.socket.Close() // it is open
		}
		c.w.Sleep(moment / 4)
		c.awaitCalm(moment / 2)
	}
}

// guests lets all connections fall out of use, and then needs them again.
func (c *cluster) guests(n *node) {
	c.calmSince = 0
	for _, each := range c.nodes {
		for _, id := range each.stored.ids() {
			if g := each.groups[id]; g != nil {
				g.setPeers(nil)
			}
		}
	}
	c.w.Sleep(idleTimeout + 2*moment)
	n.demand(len(n.conns) == 0, bounded, "%d connections stay open without peers or calls", len(n.conns))
	for range 8 { // in one direction only
		n.do(moment, n.send)
	}
	c.exercise()
	c.connectAll()
}

// flakyDisk fails the steps of transfers and tasks, whose retries must then succeed.
func (c *cluster) flakyDisk(sender *node) {
	n := c.nodes[sender.next()-1]
	c.calmSince, n.flaky = 0, true
	for range 5 {
		sender.do(moment, sender.snapshot)
		for range 5 {
			_ = c.w.Call(sender.Process, moment/2, sender.transfer) // it may fail
		}
		task := pick(c, n.snapshot, n.administer, n.administer) //nolint:gocritic // repetition is weight
		_ = c.w.Call(n.Process, 5*moment, task)                 // likewise
		n.flaky = false
		if n.hasGivenUp { // the first start of a group writes its kind
			n = c.awaitRestart(n)
		}
		sender.do(5*moment, sender.transfer)
		n.flaky = true
	}
	n.flaky = false
	c.w.Sleep(moment)
	c.calmSince = c.w.Elapsed()
}

// awaitRestart returns the next incarnation of a node that stops, once it is connected.
func (c *cluster) awaitRestart(stopped *node) *node {
	c.w.Await("the node restarts", func() bool {
		next := c.nodes[stopped.id-1]
		return next != stopped && next.ready
	})
	c.awaitCalm(moment) // its connection ends the backoff
	c.calmSince = 0
	return c.nodes[stopped.id-1]
}

// stall checks that a stalled disk is reported, and pauses a group with its timers.
func (c *cluster) stall(n *node) {
	const timer = number(2500)
	g, stepped := n.first(), false
	c.w.Sleep(moment) // the log is idle
	c.calmSince, n.syncDelay = 0, 2*stallTimeout
	g.post(func(out *machine.Output) {
		g.persist(0, out)
		g.setTimer(timer, out)
	})
	c.w.Sleep(moment)
	g.post(func(out *machine.Output) { g.persist(0, out) }) // which is no progress
	c.w.Sleep(stallTimeout - moment)
	n.syncDelay = 0
	g.post(func(*machine.Output) { stepped = true })
	c.w.Sleep(moment)
	n.demand(len(n.host.Problems()) > 0, trueReports, "a stalled disk is not reported")
	n.demand(!stepped, trueReports, "a group runs on while its disk is stalled")
	n.within(stallTimeout+moment, "a paused group resumes", func() bool { return stepped })
	n.demand(!g.timers[timer].IsZero(), punctuality, "a timer counts the time for which its group was paused")
	n.within(stallTimeout+moment, "a postponed timer fires", func() bool { return g.timers[timer].IsZero() })
	c.calmSince = c.w.Elapsed()
}

// busyDisk keeps batches in flight for longer than a disk may stall.
func (c *cluster) busyDisk(n *node) {
	if len(n.segments()) > 20 { // a write may wait for a sync for each that is freed
		return
	}
	g := n.first()
	n.syncDelay = 30 * time.Millisecond
	for begun := n.Now(); n.Since(begun) < stallTimeout; c.w.Sleep(n.syncDelay * 2 / 3) {
		g.post(func(out *machine.Output) {
			g.persist(0, out)
			g.setTimer(number(1+g.state.Writes%50), out)
		})
	}
	n.syncDelay = 0
}

// demandingCalls makes a call that outlasts all timeouts, and some that fill the send queue.
func (c *cluster) demandingCalls(n *node) {
	n.do(2*idleTimeout, func(ctx context.Context) error { return n.invoke(ctx, &call{takes: idleTimeout}) })
	n.do(5*moment, func(ctx context.Context) error {
		return n.concurrently(3, func() error { return n.invoke(ctx, &call{size: 1 << 20}) })
	})
}
