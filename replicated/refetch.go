package replicated

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/applier"
	"github.com/tenet-go/tenet/rsm"
)

// A node whose database is unusable keeps its log and its votes, and takes part in
// consensus. It applies nothing until its log has a snapshot. The leader sends
// none to a node that has all entries, so the node fetches one itself (action
// Refetch in spec/resume/Resume.tla). That needs no quorum: the state of any
// member is the result of committed entries.

// stateKind is the kind of connection on which a node sends its state to a member.
func stateKind(group uint64) string { return fmt.Sprintf("state of group %d", group) }

var errNoState = errors.New("the application's database is unusable, so the node serves no reads until it has the state of another member")

// lacksState reports whether the node waits for a snapshot to replace its database.
func (n *Node) lacksState() bool { return n.applier.Lacking.Load() != nil && !n.view.Load().witness }

// lackState records why the node has no state.
func (n *Node) lackState(why error) {
	n.applier.Lacking.Store(new(fmt.Sprintf("%v: %v", errNoState, why)))
}

func (n *Node) serveState(conn net.Conn) {
	n.serveTool(conn, func(_ context.Context, w io.Writer) error {
		if err := n.config.TLS.RequireNode(conn, n.config.Cluster); err != nil {
			return err
		}
		if n.lacksState() {
			return errNoState
		}
		return n.writeSnapshot(w, n.snapshot())
	})
}

// refetch precedes all other work of the applier. It returns the state of another
// member, or nil if that is not needed, the log has queued a snapshot, or the node has
// stopped.
func (n *Node) refetch() applier.Snapshot {
	for failures := 0; n.lacksState(); n.sleepFor(n.config.ElectionTimeout << min(failures, 3) / pollsPerTimeout) {
		log, running := n.logNow()
		if !running {
			<-sched.Wait(n.rt, n.Done()) // so that the applier skips its queue
		}
		if !running || n.applier.HasSnapshot() {
			break
		}
		if log.Committed == 0 { // the log accepts no snapshot yet
			continue
		}
		w, err := n.fetchFromAny(max(log.Snapshot.Index, 1), stuck*n.config.ElectionTimeout<<min(failures, 3))
		if err == nil {
			n.rt.Reach(markRefetched)
			return w
		}
		if failures++; failures%30 == patience { // the first attempts may precede the connections
			n.config.Logger.Warn("the state could not be fetched from another member yet", "group", n.number, "error", err)
		}
		n.lackState(err)
	}
	return nil
}

// fetchFromAny tries each member that has applied the log up to index.
func (n *Node) fetchFromAny(index uint64, silence time.Duration) (w applier.Snapshot, err error) {
	err = fmt.Errorf("no reachable member has applied the log up to index %d: start one, or restore a backup", index)
	for _, m := range n.Members() {
		if m.ID == n.config.ID || m.Kind == Witness || !n.connected(m.ID) {
			continue
		}
		if s, unknown := n.statusOf(m.ID); unknown != nil || s.Paused || s.Applied < index || s.disputed() {
			continue
		}
		if w, err = n.fetchFrom(m.ID, silence); err == nil {
			return w, nil
		}
		err = fmt.Errorf("node %d: %w", m.ID, err)
	}
	return w, err
}

// disputed reports whether the node's state may be wrong. A copy of it could
// outvote a correct node.
func (s Status) disputed() bool {
	return s.Diverged != 0 || slices.ContainsFunc(s.Replicas, func(r ReplicaStatus) bool {
		return r.Diverged == 0 && (r.ResultDiffers != 0 || r.StateDiffers != 0)
	})
}

// fetchFrom makes a member's state the snapshot of the log, and opens it.
// It fails if the member sends nothing for the given time.
func (n *Node) fetchFrom(id machine.NodeID, silence time.Duration) (applier.Snapshot, error) {
	w, err := n.group.CreateBlob()
	if err != nil {
		return nil, err
	}
	var index uint64
	err = fetchWithin(n.running, silence, n.host.AddressOf(id), n.config.Client(n.number), stateKind, func(r io.Reader) (err error) {
		index, err = rsm.CheckSnapshot(io.TeeReader(r, n.metered("fetching the state", 0).writer(w)))
		return err
	})
	if err != nil {
		w.Abort()
		return nil, err
	}
	b, err := n.announce(w, index)
	if err != nil {
		return nil, err
	}
	return openSnapshot(n, b)
}
