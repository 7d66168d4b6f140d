package host

import "github.com/tenet-go/tenet/internal/sched"

// The rare branches of this package, for the simulator.
var (
	markRecovered = sched.NewMark("host: the end of the log is recovered")
	markSummary   = sched.NewMark("host: a group's records are summarized")
	markPaused    = sched.NewMark("host: a group is paused by its disk")
	markPart      = sched.NewMark("host: a part of a snapshot arrives")
	markGap       = sched.NewMark("host: a part of a snapshot leaves a gap")
	markRejected  = sched.NewMark("host: a snapshot arrives with a wrong checksum")
	markThrottled = sched.NewMark("host: a message arrives at a throttled group")
)
