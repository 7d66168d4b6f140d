package snapshot

import (
	"io"
	"sync/atomic"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// A snapshot at full speed takes the CPU and the disk from the commands, on all nodes at
// about the same time. So a busy node writes it in steps, with pauses in between.
const (
	// stepBytes is the size of a step. A blob goes to the disk in steps of that size.
	stepBytes = 256 << 10
	// pauseRatio is how many times as long as its step a pause lasts, up to maxPause.
	// A slower step has mostly waited, for the disk or for the application.
	pauseRatio = 2
	maxPause   = 5 * time.Millisecond
	// A node is busy for busyTime after a command. A command may take many steps.
	busyTime = 50 * time.Millisecond
	// The log stays in memory until the snapshot is done. So there is no pause unless
	// the snapshot has grown leadRatio times as much as the log.
	leadRatio = 4
)

// pacer passes one snapshot to a writer, and pauses while commands are applied.
type pacer struct {
	rt    *sched.Scheduler
	to    io.Writer
	sleep func(time.Duration) bool
	// applied counts the bytes of the node's entries. It was first when the snapshot
	// began.
	applied *atomic.Int64
	first   int64

	written int64
	step    step
	// busyUntil is busyTime after the last step that saw a command.
	busyUntil time.Time
	// paused is the sum of all pauses.
	paused time.Duration
}

// step has the time and the counters from the beginning of a step.
type step struct {
	begun            time.Time
	written, applied int64
}

func newPacer(rt *sched.Scheduler, to io.Writer, applied *atomic.Int64, sleep func(time.Duration) bool) *pacer {
	first := applied.Load()
	return &pacer{rt: rt, to: to, sleep: sleep, applied: applied, first: first, step: step{begun: rt.Now(), applied: first}}
}

// Write pauses before b if a step is complete, so no pause follows the last bytes.
func (p *pacer) Write(b []byte) (int, error) {
	if p.written-p.step.written >= stepBytes {
		p.endStep()
	}
	n, err := p.to.Write(b)
	p.written += int64(n)
	return n, err
}

func (p *pacer) endStep() {
	ended := p.rt.Now()
	// This is read before the pause, whose commands count for the next step.
	applied := p.applied.Load()
	if applied > p.step.applied {
		p.busyUntil = ended.Add(busyTime)
	}
	busy := ended.Before(p.busyUntil)
	ahead := p.written >= leadRatio*(applied-p.first)
	if busy && ahead {
		// If the node stops meanwhile, that ends the snapshot at its next write.
		p.sleep(min(pauseRatio*ended.Sub(p.step.begun), maxPause))
		p.paused += p.rt.Since(ended)
	}
	p.step = step{begun: p.rt.Now(), written: p.written, applied: applied}
}
