package driver

import (
	"runtime"
	"sync"
	"time"
)

// maxEvents is how many events may wait. Do blocks while that many do.
const maxEvents = 1024

// Pump is an event loop with goroutines for its jobs. It makes no decision.
type Pump struct {
	// Load is that of the loop.
	Load Load

	events chan func()
	// idle hands a job to a worker that waits for one.
	idle chan Job
	// pinned has the next job of GoPinned. It is nil before the first.
	pinned  chan Job
	workers sync.WaitGroup
	// running counts the jobs whose events have not run. Only the loop uses it.
	running int

	stopOnce sync.Once
	stopping chan struct{}
	// posting is held for reading during Do. So the loop can wait for the last
	// event that Do has accepted.
	posting sync.RWMutex
	closed  bool
}

// NewPump returns a pump that takes events, and runs them once Run is called.
func NewPump() *Pump {
	return &Pump{
		events:   make(chan func(), maxEvents),
		idle:     make(chan Job),
		stopping: make(chan struct{}),
	}
}

// Do has the loop run an event. After Stop it may return false, and the event
// then never runs. Do must not be called from an event.
func (p *Pump) Do(event func()) bool {
	p.posting.RLock()
	defer p.posting.RUnlock()
	if p.closed {
		return false
	}
	select {
	case p.events <- event:
		return true
	case <-p.stopping:
		return false
	}
}

// Go starts a job. Only the loop may call it.
func (p *Pump) Go(job Job) {
	p.running++
	select {
	case p.idle <- job:
	default:
		p.workers.Go(func() { p.work(job, p.idle) })
	}
}

// GoPinned is Go, but all its jobs run on the same goroutine, so they may rely on
// runtime.LockOSThread. The event of the previous one must have begun.
func (p *Pump) GoPinned(job Job) {
	p.running++
	if p.pinned != nil {
		p.pinned <- job
		return
	}
	p.pinned = make(chan Job, 1)
	p.workers.Go(func() { p.work(job, p.pinned) })
}

// work runs jobs until the loop has ended. Workers are kept because a new
// goroutine would have to grow its stack again for each call of a store.
func (p *Pump) work(job Job, next <-chan Job) {
	for more := true; more; job, more = <-next {
		event := job()
		p.events <- func() {
			p.running--
			event()
		}
	}
}

// Stop makes Run return once all jobs have ended. It does not wait.
func (p *Pump) Stop() {
	p.stopOnce.Do(func() { close(p.stopping) })
}

// Stopping returns a channel that Stop closes.
func (p *Pump) Stopping() <-chan struct{} { return p.stopping }

// Stopped reports whether Stop was called.
func (p *Pump) Stopped() bool {
	select {
	case <-p.stopping:
		return true
	default:
		return false
	}
}

// Run is the loop. It calls settle after each burst of events, and at the time
// that the last call has returned, unless that is zero.
//
// After Stop, it calls stop, and then runs the remaining events. From then on,
// settle and the events may start only a finite number of jobs.
func (p *Pump) Run(settle func() time.Time, stop func()) {
	p.serve(settle)

	stop()
	settle()
	p.posting.Lock()
	p.closed = true
	p.posting.Unlock()
	for p.running > 0 || len(p.events) > 0 {
		event := <-p.events
		event()
		settle()
	}
	close(p.idle)
	if p.pinned != nil {
		close(p.pinned)
	}
	p.workers.Wait()
}

func (p *Pump) serve(settle func() time.Time) {
	timer := time.NewTimer(0)
	defer timer.Stop()
	var armed time.Time
	for !p.Stopped() {
		if deadline := settle(); !deadline.IsZero() && !deadline.Equal(armed) {
			armed = deadline
			timer.Reset(time.Until(deadline))
		}
		event := func() {}
		p.Load.SetBusy(false)
		select {
		case <-p.stopping:
		case <-timer.C:
			armed = time.Time{}
		case event = <-p.events:
		}
		p.Load.SetBusy(true)
		event()
		// Callers that are ready to post an event run first. Otherwise each of them
		// would wake the loop in turn, and get a write and messages of its own.
		runtime.Gosched()
		// Waiting events go before the timers: one of them may be a heartbeat.
		for range len(p.events) {
			event := <-p.events
			event()
		}
	}
}
