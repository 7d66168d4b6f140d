package replicated

import "github.com/tenet-go/tenet/internal/sched"

// The rare branches of this package, for the simulator.
var (
	markInDoubt    = sched.NewMark("replicated: the log reports an unknown outcome")
	markScrubbed   = sched.NewMark("replicated: a corrupt snapshot is replaced")
	markCheckpoint = sched.NewMark("database: the log is compacted without a snapshot")
	markShared     = sched.NewMark("database: a snapshot replaces a checkpoint for a follower")
	markRefetched  = sched.NewMark("database: a node fetches the state of another member")
	markResumed    = sched.NewMark("database: a node resumes from its database")
	markReclaimed  = sched.NewMark("replicated: results of idle sessions are freed")
)
