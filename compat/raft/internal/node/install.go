package node

import (
	"errors"
	"io"

	metrics "github.com/hashicorp/go-metrics/compat"
	"github.com/hashicorp/raft"

	"github.com/tenet-go/tenet/compat/raft/internal/entry"
	"github.com/tenet-go/tenet/compat/raft/internal/wire"
	core "github.com/tenet-go/tenet/raft"
)

// maxArriving lets a new leader's snapshot pass that of a dead one, whose stream
// may never end.
const maxArriving = 2

// receiveSnapshot stores a snapshot and restores it. Only then does the core
// learn of it, and drop the log.
func (n *Node) receiveSnapshot(rpc raft.RPC, request wire.Request, m core.SnapshotRequest) {
	unadmitted := n.core.Repairing() && n.core.Readmitted() == 0
	if m.Term < n.core.Term() || m.Snapshot.Index <= n.core.Commit() || unadmitted {
		n.deliver(rpc, request) // the core will not install it
		return
	}
	if n.snapshots.arriving >= maxArriving || rpc.Reader == nil {
		n.respond(rpc, nil, errors.New("the snapshot has no bytes, or this server is still busy with earlier ones"))
		return
	}

	n.snapshots.arriving++
	start := n.env.Now()
	done := func(err error) {
		n.snapshots.arriving--
		metrics.MeasureSince([]string{"raft", "rpc", "installSnapshot"}, start)
		if err != nil {
			n.complain("failed to install snapshot", "index", m.Snapshot.Index, "error", err)
		}
		if err != nil || n.core == nil {
			n.respond(rpc, nil, err)
			return
		}
		n.env.Logger.Info("Installed remote snapshot", "index", m.Snapshot.Index)
		n.deliver(rpc, request)
	}
	stores := n.env.Stores
	n.disk.Go(func() func() {
		if err := stores.NoteArriving(m.Snapshot.Index); err != nil {
			return func() { done(err) }
		}
		return func() { n.storeSnapshot(request.Snapshot, rpc.Reader, done) }
	})
}

// storeSnapshot stores the bytes of a snapshot that arrives, and then calls adoptSnapshot.
func (n *Node) storeSnapshot(meta raft.SnapshotMeta, data io.Reader, done func(error)) {
	stores := n.env.Stores
	n.env.Go(func() func() {
		id, err := stores.ReceiveSnapshot(meta, data)
		return func() {
			if err != nil {
				done(err)
				return
			}
			meta.ID = id
			n.adoptSnapshot(meta, done)
		}
	})
}

// adoptSnapshot has the FSM restore a snapshot that is in the store. It calls done
// with nil if a restart would begin from that snapshot.
//
// Some stores keep a snapshot only once the FSM has restored it. With the others,
// the log goes on even if the FSM refuses: a good backup can then replace a bad one.
func (n *Node) adoptSnapshot(meta raft.SnapshotMeta, done func(error)) {
	if n.stopped {
		done(raft.ErrRaftShutdown)
		return
	}
	adopted := func() {
		n.snapshots.stored(entry.Position{Index: meta.Index, Term: meta.Term})
		done(nil)
	}
	stores := n.env.Stores
	n.restoreFSM(meta, func(refusal error) {
		if refusal == nil {
			adopted()
			return
		}
		n.disk.Go(func() func() {
			newest, err := stores.NewestSnapshot()
			if err != nil || newest.Index < meta.Index || stores.NoteRefused(meta.Index) != nil {
				return func() { done(refusal) }
			}
			return adopted
		})
	})
}
