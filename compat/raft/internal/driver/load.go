package driver

import (
	"sync"
	"time"
)

// Load measures the share of time in which one worker is busy. It is only for
// metrics: no decision depends on it. The zero value is an idle worker.
type Load struct {
	mu         sync.Mutex
	working    bool
	since      time.Time
	busy, idle time.Duration
}

// SetBusy notes that the worker begins or ends some work.
func (l *Load) SetBusy(working bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.advance()
	l.working = working
}

// Take returns the share since its last call, from 0 to 1.
func (l *Load) Take() float32 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.advance()
	share := float32(l.busy) / float32(max(l.busy+l.idle, 1))
	l.busy = 0
	l.idle = 0
	return share
}

func (l *Load) advance() {
	now := time.Now()
	switch {
	case l.working:
		l.busy += now.Sub(l.since)
	case !l.since.IsZero():
		l.idle += now.Sub(l.since)
	}
	l.since = now
}

// Measure returns a function like start, whose jobs count as the worker's work.
func (l *Load) Measure(start func(Job)) func(Job) {
	return func(job Job) {
		start(func() func() {
			l.SetBusy(true)
			defer l.SetBusy(false)
			return job()
		})
	}
}
