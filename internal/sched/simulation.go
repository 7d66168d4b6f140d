package sched

import (
	"container/heap"
	"errors"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"sync/atomic"
	"time"
)

// Simulation runs processes deterministically. Only its own goroutines may use it
// while it runs.
type Simulation struct {
	// Lag is the chance that a goroutine is held back for up to MaxLag when it
	// becomes runnable, as on a busy machine.
	Lag    float64
	MaxLag time.Duration
	// Reached is called by Scheduler.Reach. It must not wait.
	Reached func(*Scheduler, Mark)
	// Observed is called by Scheduler.Observe. It must not wait.
	Observed func(*Scheduler, Gauge, int)
	// Divisor is that of Scheduler.Scale, 0 for none.
	Divisor int
	// Quantum, unless it is 0, delays each timer until a multiple of it, and lets
	// no woken goroutine overtake others. That explores fewer schedules, but needs
	// far less polling. Such steps do not count toward the limit of a run.
	Quantum time.Duration
	// IdleLag, unless it is 0, is how late a goroutine may wake if it has waited for
	// three times as long. A node of a large cluster has thousands of those, and
	// polling them after each step would take most of the time of a run.
	IdleLag time.Duration

	random    *rand.Rand
	now       time.Duration
	alarms    alarms
	processes []*Scheduler // the first is the main process
	runnable  []*task
	running   *task
	idle      []*coroutine
	byTimer   map[<-chan time.Time]*watch // of the timers that a task waits for
	spare     []*watch
	numbers   uint64
	trace     uint64
	steps     atomic.Uint64
	exact     int // the steps without a Quantum
	ended     bool
	err       error
}

// The errors of Run, for errors.Is.
var (
	ErrPanic    = errors.New("panic")
	ErrDeadlock = errors.New("deadlock: all goroutines wait, and no timer is set")
	ErrLivelock = errors.New("livelock: goroutines keep running, and virtual time hardly passes")
	ErrEscaped  = errors.New("a goroutine blocks or loops outside the simulation: " +
		"simulated code must not wait for a plain channel, mutex or timer, or for real I/O")
)

const (
	// maxStepsAtOnce is how many steps may take no virtual time.
	maxStepsAtOnce = 1_000_000
	// maxSteps in each stormPeriod end a storm of messages. Half a minute of package
	// sim has about 50,000.
	maxSteps    = 20_000_000
	stormPeriod = 15 * time.Minute
)

// New returns a simulation whose choices all come from the seed.
func New(seed uint64) *Simulation {
	return &Simulation{random: rand.New(rand.NewPCG(seed, 0)), byTimer: map[<-chan time.Time]*watch{}}
}

// Run calls main in the main process, whose clock is exact. When main returns or
// Fail is called, it kills all processes. The main process may share channels
// with any other, but two others share only a Notifier.
func (sim *Simulation) Run(main func(*Scheduler)) error {
	s := sim.Process("main", Clock{})
	s.Go(func() {
		main(s)
		sim.ended = true
	})
	done, id := make(chan struct{}), make(chan string, 1)
	go func() {
		defer close(done)
		defer sim.end()
		id <- goroutineID()
		sim.loop()
	}()
	if !sim.watch(done) {
		return fmt.Errorf("%w\n%s", ErrEscaped, escapedStack(<-id))
	}
	return sim.err
}

// Fail ends the simulation at the caller's next wait. Run returns the first err.
func (sim *Simulation) Fail(err error) {
	if !sim.ended {
		sim.ended, sim.err = true, err
	}
}

// Process returns a new process. Its name is for error messages.
func (sim *Simulation) Process(name string, clock Clock) *Scheduler {
	s := &Scheduler{sim: sim, name: name, clock: clock}
	s.bySignal = map[<-chan struct{}]*watch{}
	sim.processes = append(sim.processes, s)
	return s
}

// Elapsed returns the virtual time since the start.
func (sim *Simulation) Elapsed() time.Duration { return sim.now }

// Steps returns how often a goroutine was resumed.
func (sim *Simulation) Steps() uint64 { return sim.steps.Load() }

// Trace returns a hash of the time and the goroutine of each step, and of all that
// was passed to Record.
func (sim *Simulation) Trace() uint64 { return sim.trace }

// Record adds bytes to the trace.
func (sim *Simulation) Record(b []byte) {
	sim.mix(uint64(len(b))<<32 | uint64(crc32.Checksum(b, castagnoli)))
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

func (sim *Simulation) mix(x uint64) {
	h := (sim.trace ^ x) * 0x9e3779b97f4a7c15
	sim.trace = h ^ h>>29
}

func (sim *Simulation) number() uint64 {
	sim.numbers++
	return sim.numbers
}

func (sim *Simulation) loop() {
	for atOnce := 0; !sim.ended; {
		// Polling in between lets a woken goroutine overtake those that were
		// runnable before it.
		if len(sim.runnable) == 0 || sim.Quantum == 0 && sim.random.IntN(8) == 0 {
			sim.poll()
		}
		if main := sim.processes[0]; len(sim.runnable) == 0 { // any step may have woken it
			main.stale = true
			sim.poll()
		}
		switch {
		case atOnce > maxStepsAtOnce || sim.exact/maxSteps > int(sim.now/stormPeriod):
			sim.Fail(ErrLivelock)
		case len(sim.runnable) > 0:
			atOnce++
			i, last := sim.random.IntN(len(sim.runnable)), len(sim.runnable)-1
			t := sim.runnable[i]
			sim.runnable[i], sim.runnable = sim.runnable[last], sim.runnable[:last]
			sim.step(t)
		case len(sim.alarms) == 0:
			sim.Fail(ErrDeadlock)
		default:
			if at := sim.alarms[0].at; at > sim.now {
				sim.now, atOnce = at, 0
			}
			for len(sim.alarms) > 0 && sim.alarms[0].at == sim.now {
				heap.Pop(&sim.alarms).(*alarm).fire()
			}
		}
	}
}

// step resumes a goroutine until it waits or returns.
func (sim *Simulation) step(t *task) {
	s, main := t.process, sim.processes[0]
	until := s.pausedUntil(t)
	if until > sim.now {
		s.Paused++
	}
	if s != main && sim.Lag > 0 && sim.random.Float64() < sim.Lag {
		until = max(until, sim.now+s.Jitter(sim.MaxLag))
	}
	if until > sim.now {
		main.newAlarm(until-sim.now, 0, func() {
			if !s.killed {
				sim.runnable = append(sim.runnable, t)
			}
		})
		return
	}
	if sim.steps.Add(1); sim.Quantum == 0 {
		sim.exact++
	}
	sim.mix(uint64(sim.now))
	sim.mix(t.id)
	sim.resume(t)
	s.stale = true
	if s == main {
		for _, other := range sim.processes {
			other.stale = true
		}
	}
}

// Kill ends a process other than the caller's. Its goroutines never return from
// their waits. Their deferred calls run, so the caller should disconnect the
// process's disk and network first.
func (s *Scheduler) Kill() {
	sim := s.sim
	s.killed = true
	sim.runnable = slices.DeleteFunc(sim.runnable, func(t *task) bool { return t.process == s })
	for _, t := range s.tasks {
		if t.coroutine != nil {
			sim.resume(t)
		}
	}
	s.tasks, s.watches = nil, nil
	sim.processes = slices.DeleteFunc(sim.processes, func(p *Scheduler) bool { return p == s })
}

// Goroutines returns how many goroutines the process has.
func (s *Scheduler) Goroutines() int { return len(s.tasks) }

// Killed reports whether the process has ended.
func (s *Scheduler) Killed() bool { return s.killed }

// end releases all goroutines.
func (sim *Simulation) end() {
	sim.Fail(fmt.Errorf("%w: a goroutine has called runtime.Goexit, as t.FailNow does", ErrPanic))
	sim.running = nil
	for len(sim.processes) > 0 {
		sim.processes[len(sim.processes)-1].Kill()
	}
	for _, c := range sim.idle {
		c.stop()
	}
}
