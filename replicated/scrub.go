package replicated

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm/replog"
)

// A running node does not read its snapshot, so it would notice corruption only
// at its next start, and a follower that needs the snapshot would never catch up
// (H43). The node therefore verifies the file periodically and while it sends
// it, and replaces a bad one by a new snapshot of the application's state.

// scrubber decides when the snapshot is verified.
type scrubber struct {
	// verified was last read at this time.
	verified machine.Blob
	at       time.Time
}

// scrubInterval is the time between two verifications of a snapshot, so that
// they read less than 1 MiB/s on average.
func scrubInterval(b machine.Blob) time.Duration {
	return 5*time.Minute + time.Duration(b.Size>>20)*time.Second
}

// due reports whether an event of a transfer calls for a verification.
func (s *scrubber) due(t host.Transfer, now time.Time) bool {
	return t.RejectedBy != 0 || t.Blob != s.verified || now.Sub(s.at) >= scrubInterval(t.Blob)/30
}

// scrub is the goroutine that keeps the snapshot intact.
func (n *Node) scrub() {
	var s scrubber
	interval := func(b machine.Blob) time.Duration {
		return time.Duration(n.rt.Scale(int(scrubInterval(b)/time.Second))) * time.Second
	}
	timer := n.rt.NewTimer(interval(machine.Blob{}))
	defer timer.Stop()
	for {
		var t host.Transfer
		select {
		case <-sched.Case(n.rt, n.group.Stopped()):
			return
		case <-sched.Case(n.rt, timer.C):
		case t = <-sched.Wait(n.rt, n.group.Transfers()):
			if n.checkpoints.handles(t) || !s.due(t, n.rt.Now()) {
				continue
			}
		}
		state, _ := n.logNow()
		b := state.Snapshot
		if t.Blob != b && t.Blob != (machine.Blob{}) {
			continue // the transfer of an older snapshot
		}
		if b.Size > 0 && !n.view.Load().witness {
			if err := n.verify(b); err != nil {
				n.replace(b, err, false)
			} else if t.RejectedBy != 0 {
				n.replace(b, fmt.Errorf("node %d received it incomplete or with a wrong checksum", t.RejectedBy), true)
			}
		}
		s = scrubber{b, n.rt.Now()}
		timer.Reset(interval(b))
	}
}

// logNow returns the state of the log, or false if the node has stopped.
func (n *Node) logNow() (replog.State, bool) {
	state := make(chan replog.State, 1)
	if n.group.Look(context.Background(), func(m machine.Machine) { state <- m.(replog.Node).State() }) != nil {
		return replog.State{}, false
	}
	return <-sched.Wait(n.rt, state), true
}

// verify reads a blob to its end, where the reader compares the checksum.
func (n *Node) verify(b machine.Blob) error {
	in, err := n.group.OpenBlob(b)
	if err != nil {
		return err
	}
	defer func() { _ = in.Close() }() // it was only read
	for err == nil && n.group.Err() == nil {
		_, err = io.CopyN(io.Discard, in, 1<<20)
	}
	if errors.Is(err, io.EOF) {
		return nil
	}
	return err
}

// replace takes snapshots until bad is no longer the newest, or is intact again.
// The latter does not help if a follower has rejected it: that follower keeps the
// parts that it has.
func (n *Node) replace(bad machine.Blob, why error, rejected bool) {
	newest := func() bool {
		state, _ := n.logNow()
		return state.Snapshot == bad
	}
	if !newest() { // a newer snapshot has removed its file
		return
	}
	problem := fmt.Sprintf("the snapshot of entry %d is unusable, and is being replaced: %v", bad.Index, why)
	n.config.Logger.Error("the snapshot is unusable, so the node takes a new one: check the disks", "group", n.number, "index", bad.Index, "error", why)
	n.rt.Reach(markScrubbed)
	n.snapshots.problem.Store(&problem)
	defer n.snapshots.problem.Store(nil)
	for attempt := 0; ; attempt++ {
		// The log accepts only a snapshot of a later index. One of the same index
		// still restores the file, if the application writes the same bytes.
		applied := n.applier.Reached()
		if applied > bad.Index || applied == bad.Index && attempt == 0 && !rejected {
			if err := n.takeNow(); err != nil && applied > bad.Index {
				n.config.Logger.Warn("the unusable snapshot could not be replaced yet", "group", n.number, "error", err)
			}
		}
		if !newest() || !rejected && attempt == 0 && n.verify(bad) == nil {
			break
		}
		if applied == bad.Index {
			n.proposeOwn("\x00") // which is no entry of rsm, and so changes nothing
		}
		for range 1 << min(attempt, 6) {
			if !n.sleep() {
				return
			}
		}
	}
	if n.group.Err() == nil {
		n.snapshots.replaced.Add(1)
		n.config.Logger.Info("the unusable snapshot was replaced", "group", n.number)
	}
}

// takeNow takes a snapshot or a checkpoint, unless one is being written.
func (n *Node) takeNow() error {
	if !n.snapshots.taking.CompareAndSwap(false, true) {
		return nil
	}
	defer n.snapshots.taking.Store(false)
	if n.checkpoints != nil {
		return n.checkpoint(n.applier.Reached())
	}
	return n.take(n.snapshot())
}
