package replicated

import "github.com/tenet-go/tenet/internal/sched"

// The rare branches of this package, for the simulator.
var (
	markElected    = sched.NewMark("replicated: a node becomes the leader")
	markDeposed    = sched.NewMark("replicated: a leader steps down")
	markFailOver   = sched.NewMark("replicated: a follower finds its leader's port closed")
	markEditing    = sched.NewMark("replicated: a change of the members waits for the leader's loop")
	markChanging   = sched.NewMark("replicated: a leader enters a joint configuration")
	markRemoved    = sched.NewMark("replicated: a node learns of its removal")
	markInDoubt    = sched.NewMark("replicated: the log reports an unknown outcome")
	markReadRetry  = sched.NewMark("replicated: a read is retried")
	markScrubbed   = sched.NewMark("replicated: a corrupt snapshot is replaced")
	markRelieved   = sched.NewMark("replicated: a slow leader transfers leadership")
	markCheckpoint = sched.NewMark("database: the log is compacted without a snapshot")
	markShared     = sched.NewMark("database: a snapshot replaces a checkpoint for a follower")
	markRefetched  = sched.NewMark("database: a node fetches the state of another member")
	markPreferred  = sched.NewMark("replicated: a node with a higher priority requests leadership")
	markResumed    = sched.NewMark("database: a node resumes from its database")
	markReplacing  = sched.NewMark("replicated: a dead voter is replaced")
	markReclaimed  = sched.NewMark("replicated: results of idle sessions are freed")
)

// mark records the rare changes of a view.
func (n *Node) mark(v, old *view) {
	switch leads, led := v.leader == n.config.ID, old.leader == n.config.ID; {
	case v.Removed:
		n.rt.Reach(markRemoved)
	case leads && !led:
		n.rt.Reach(markElected)
	case led && !leads:
		n.rt.Reach(markDeposed)
	case leads && len(v.Outgoing) > 0 && !v.Equal(old.Membership):
		n.rt.Reach(markChanging)
	}
}
