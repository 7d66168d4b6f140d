package client

import (
	"time"

	"github.com/tenet-go/tenet/internal/sched"
)

// clock is a monotonic clock with its timers. Tests have clocks that drift, and
// processes that pause.
type clock interface {
	now() time.Duration
	// after calls f in a goroutine of its own when d has passed.
	after(d time.Duration, f func()) timer
}

type timer interface {
	Reset(d time.Duration) bool
	Stop() bool
}

// monotonic is the clock of the process. It reads the time since began.
type monotonic struct {
	rt    *sched.Scheduler
	began time.Time
}

func (m monotonic) now() time.Duration { return m.rt.Since(m.began) }

func (m monotonic) after(d time.Duration, f func()) timer { return m.rt.AfterFunc(d, f) }
