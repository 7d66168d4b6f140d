package replicated

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/internal/tap"
)

// trackResources tells a simulation what an idle node must have given back.
func (n *Node) trackResources() {
	rt, stopped := n.rt, n.group.Stopped()
	rt.Track("calls that wait for the log", stopped, func() int {
		return n.requests.Pending() + n.editForwarder.Pending() + n.intake.Pending()
	})
	n.session.Track()
	n.router.Track(stopped)
	n.intake.Gate.Track("the leader", stopped)
	n.applier.Track()
	rt.Track("miscounted bytes of results", stopped, func() int {
		r := n.applier.Replica
		return int(r.ResultBytes() - r.Clone(nil).ResultBytes()) // a clone counts them anew
	})
	n.reads.Track()
	rt.TrackFlag("turns to hash the state", stopped, n.comparison.Hashing)
	rt.TrackFlag("turns to take a snapshot", stopped, n.snapshotTaker.Busy)
	rt.TrackFlag("turns to reclaim results", stopped, func() bool {
		return n.reclaimer.Running() && n.applier.Replica.ResultBytes() <= n.retention().Bytes
	})
}

// newListener returns what watches the replica and the application in a simulation,
// and otherwise nil.
func (n *Node) newListener() tap.Listener {
	listener := tap.ListenerOf(n.config.Folder, n.number)
	if listener == nil {
		return nil
	}
	listener.Note(tap.Started{App: n.app})
	if app, ok := n.app.(tap.Reporter); ok {
		app.ReportTo(private.Key{}, listener)
	}
	return listener
}
