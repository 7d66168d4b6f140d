package replicated

import (
	"fmt"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Apply queues a command. It opens snapshots at once: they may be removed later.
func (n application) Apply(c machine.Command) {
	switch c := c.(type) {
	case replog.Committed:
		n.applier.Put(c)
	case replog.Restored:
		if isCheckpoint(c.Restored()) {
			return // only at startup, where resume has checked it
		}
		s, err := openSnapshot(n.Node, c.Restored())
		if err != nil {
			n.group.Fail(fmt.Errorf("replicated: cannot read the application's snapshot, so the node has stopped: %w", err))
			return
		}
		n.applier.PutSnapshot(s)
	}
}

// Throttled implements host.Throttler. It bounds the memory of a follower whose
// application is slower than the leader's.
func (n application) Throttled() bool { return n.applier.Full() }

// apply is the applier's goroutine.
func (n *Node) apply() {
	if err := n.applier.Run(n.refetch()); err != nil {
		n.group.Fail(err)
	}
}

// applierOwner is a node as an applier.Owner.
type applierOwner struct{ *Node }

func (n applierOwner) Settle(first machine.RequestID, outcomes []rsm.Outcome) {
	n.intake.Settle(first, outcomes...)
}

func (n applierOwner) Applied(entries []rsm.Logged) {
	n.observeVersion()
	for i := range entries {
		e := &entries[i]
		if proposal.IsControl(e.Data) {
			renumber(n.app, e.Data)
			n.hashState(e.Index, e.Data)
		}
		n.large.Observe(e)
	}
	n.comparing.observe(entries)
}

// storedSnapshot is a blob as an applier.Snapshot.
type storedSnapshot struct {
	node *Node
	blob machine.Blob
	in   *blob.Reader
}

func openSnapshot(n *Node, b machine.Blob) (applier.Snapshot, error) {
	in, err := n.group.OpenBlob(b)
	if err != nil {
		return nil, err
	}
	return storedSnapshot{n, b, in}, nil
}

// Index may be behind the snapshot's content: see announce.
func (s storedSnapshot) Index() uint64 { return s.blob.Index }

func (s storedSnapshot) Restore() error {
	n := s.node
	err := n.awaitStored()
	if err == nil {
		err = n.applier.Restore(n.metered("restoring a snapshot", s.blob.Size).reader(s.in), s.blob.Index, s.finish)
	}
	if err == nil || n.applier.HasStopped() {
		return nil
	}
	if _, created := n.host.GroupIdentity(n.number); !created {
		err = n.host.Retract(err)
	}
	return fmt.Errorf("replicated: cannot restore the application's snapshot, so the node has stopped: %w", err)
}

func (s storedSnapshot) finish(applied uint64) error {
	n := s.node
	err := n.finishRestore()
	if err == nil {
		n.observeRestore(applied, n.notedHashes(s.in, applied))
	}
	return err
}

func (s storedSnapshot) Release() {
	_ = s.in.Close() // it was only read
	if c := s.node.checkpoints; c != nil {
		signal(c.wake) // to free the snapshot's disk space
	}
}

// read calls f to read the application: while no command is applied, or beside Apply
// if the application allows that.
func (n *Node) read(f func()) error {
	if _, ok := n.app.(rsm.ConcurrentReader); ok {
		return n.applier.Beside(f)
	}
	return n.applier.Look(f)
}

// signal fills a channel of capacity 1, unless it is full.
func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}
