package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/host/transport/transporttest"
	"github.com/tenet-go/tenet/internal/harness/contract"
	"github.com/tenet-go/tenet/internal/harness/firewall"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/sim/assumed"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

// Service is a system in one run. Only Node is required.
type Service struct {
	// Node is the main function of a node. It runs in p, starts the node's clients
	// with p.Work, and closes the node when p.Stopping ends. An error is a
	// violation, unless a fault excuses it. The machine then starts it again.
	Node func(p *Process) error
	// Leader returns the node that faults aim at, or 0.
	Leader func() machine.NodeID
	// Faults inject the system's own faults, in the main process. They return
	// when the fault is over, and report whether it was injected.
	Faults map[string]func(f Fault, target *Machine) bool
	// Backed reports whether a node may send a message, given its durable storage.
	Backed func(durable machine.Durable, to machine.NodeID, m machine.Message) bool
	// Watch returns the watcher of a group that starts. durable stays up to date.
	Watch func(p *Process, group uint64, durable machine.Durable) Watcher
	// Check has the system's own checks and drills, in the main process. The faults
	// are over, all nodes run, and no client's operation is in progress.
	Check func()
	// Grow, Health and State follow, as parts of service.End. A system that has
	// called Describe gets Node.Health and Workload.Check in any case.
	Grow, Health, State func()
	// Impaired reports whether a node has a problem that no healing ends.
	Impaired func(machine.NodeID) bool
	// Finish has the last drills, which may leave the service unusable.
	Finish func()
	// Script, unless it is nil, is the whole run, in the main process. It
	// replaces the plan's faults and all final checks.
	Script func()
}

// World is the state of one run. Its scheduler is the main process.
type World struct {
	*sched.Scheduler
	// Settings has the first value of each setting that the plan lacks.
	service.Settings
	// Machines are the nodes' machines. The index is the node ID minus 1.
	Machines []*Machine

	sim      *sched.Simulation
	plan     Plan
	service  Service
	result   *Result
	log      io.Writer
	drawing  *drawing // nil unless the run is drawn
	syncTime time.Duration
	// startTime is the most that the start of a process takes.
	startTime time.Duration
	retried   string
	described *Described // nil unless the system has called Describe
	// tracksLeaks says that the system is one of Tenet's own.
	tracksLeaks bool
	// interrupted is closed from outside the simulation.
	interrupted <-chan struct{}

	net      *transporttest.Net
	firewall firewall.Firewall
	hosts    []string
	cuts     map[[2]string]int
	heldUp   int // cuts and rules of the firewall that have hit something
	workers  []*worker
	audits   map[auditKey]*audit
	proofs   *assumed.Run // nil if the system skips them
	broken   *Violation   // the first of their assumptions that a service has broken
	// triggers are the faults that wait for a mark.
	triggers map[sched.Mark][]Fault
	faults   int           // in progress
	over     time.Duration // when the last one ends
	// healing says that no more faults begin, and idle that no more operations do.
	healing, idle bool
	// needsInit and isCreating are set by NeedInit and CreateCluster.
	needsInit, isCreating bool
}

// Result is the outcome of a run.
type Result struct {
	// Violation is nil if all checks have passed.
	Violation *Violation
	// Trace is a hash of every step, and of all bytes written to disks and links.
	Trace   uint64
	Elapsed time.Duration // virtual
	Steps   uint64
	// Operations counts the calls of clients, and Succeeded those without an error.
	Operations, Succeeded int
	// AmidFaults counts those that have succeeded while faults still began.
	AmidFaults          int
	Restarts, Elections int
	// Faults counts the faults that have had an effect, by kind.
	Faults  map[string]int
	Reached map[sched.Mark]int
	// Demands counts the checks of each promise.
	Demands map[service.Promise]int
	// Proofs counts the runs that have kept the assumptions of each code proof.
	Proofs assumed.Tally
}

func newResult() *Result {
	return &Result{
		Faults: map[string]int{}, Reached: map[sched.Mark]int{}, Demands: map[service.Promise]int{},
		Proofs: assumed.Tally{},
	}
}

// Violation is a check that has failed.
type Violation struct {
	Property string        `json:"property"`
	Message  string        `json:"message"`
	At       time.Duration `json:"at_nanoseconds"`
	// Promise is the promise of the contract that it breaks.
	Promise service.Promise `json:"promise,omitempty"`

	trace uint64 // of its run
}

func (v *Violation) Error() string {
	if v.Escaped() { // its time is unknown
		return v.Property + ": " + v.Message
	}
	return fmt.Sprintf("%s, at %v: %s", v.Property, v.At.Round(time.Microsecond), v.Message)
}

// Escaped reports whether code has blocked outside the scheduler. Its goroutine
// cannot be stopped, so the plan should not be run again.
func (v *Violation) Escaped() bool { return strings.HasPrefix(v.Message, sched.ErrEscaped.Error()) }

// RecoveryBound is how long the service may take for anything once the faults are over.
const RecoveryBound = service.RecoveryBound

// Run runs a plan that Check accepts. log, unless it is nil, receives the faults
// and the nodes' log messages, which does not change the run.
func (s *System) Run(p Plan, log io.Writer) *Result {
	return s.runWith(context.Background(), p, log, nil)
}

func (s *System) newWorld(p Plan) *World {
	w := &World{
		sim: sched.New(p.Seed), plan: p, Settings: service.Settings{}, audits: map[auditKey]*audit{},
		result: newResult(),
		net:    transporttest.New(p.Seed), cuts: map[[2]string]int{}, triggers: map[sched.Mark][]Fault{},
	}
	for _, setting := range s.AllSettings() {
		if w.Settings[setting.Name] = p.Settings[setting.Name]; p.Settings[setting.Name] == "" {
			w.Settings[setting.Name] = setting.Values[0]
		}
	}
	return w
}

// runWith returns nil if ctx ends before the run does.
func (s *System) runWith(ctx context.Context, p Plan, log io.Writer, g *drawing) *Result {
	w := s.newWorld(p)
	w.interrupted, w.log, w.drawing = ctx.Done(), log, g
	w.Logf("%s, seed %d: %v", s.Name, p.Seed, w.Settings)
	if !s.SkipsProofs {
		w.watchProofs()
	}
	if w.sim.MaxLag = w.Duration("lag"); w.sim.MaxLag > 0 {
		w.sim.Lag = 0.01
	}
	w.sim.Reached, w.syncTime = w.reached, w.Duration("sync")
	if w.startTime = pollInterval; w.Setting("density") == "dense" {
		w.startTime = beat(w.Settings)
	}
	var outcome *contract.Outcome
	err := w.sim.Run(func(main *sched.Scheduler) {
		w.Scheduler = main
		w.net.Simulate(main)
		if p.Scenario() == PlannedFaults {
			w.run(s)
			return
		}
		if slices.Contains(s.Coarse, p.Scenario()) || contract.IsLong(p.Scenario()) {
			w.AfterFunc(10*time.Second, func() { w.sim.Quantum, w.sim.IdleLag = time.Millisecond, 2*time.Millisecond })
		}
		outcome = &contract.Outcome{}
		contract.Run(platform{w}, s.Description, p.Scenario(), w.Settings, outcome)
	})
	if errors.Is(err, sched.ErrEscaped) { // the simulation still owns w
		return &Result{Violation: &Violation{Property: "determinism", Message: err.Error()}}
	}
	if errors.Is(err, errInterrupted) {
		return nil
	}
	r := w.result
	r.Trace, r.Elapsed, r.Steps = w.sim.Trace(), w.sim.Elapsed(), w.sim.Steps()
	r.Elections = r.Reached["replicated: a node becomes the leader"]
	if w.proofs != nil {
		r.Proofs = w.proofs.Tally()
	}
	if outcome != nil {
		r.addOutcome(outcome)
	}
	if err != nil && !errors.Is(err, errScenarioOver) && !errors.As(err, &r.Violation) {
		r.Violation = &Violation{Property: service.Liveness, Message: err.Error(), At: r.Elapsed, Promise: service.Available}
		if errors.Is(err, sched.ErrPanic) {
			r.Violation.Property = "no panic"
		}
	}
	if r.Violation == nil {
		r.Violation = w.broken
	}
	if r.Violation != nil {
		r.Violation.trace = r.Trace
	}
	return r
}

var errInterrupted = errors.New("the run is interrupted")

// record adds bytes that a node writes to the trace. Nodes write all the time, so an
// interrupted run ends here. A timer for that purpose would change the schedule.
func (w *World) record(b []byte) {
	select {
	case <-w.interrupted:
		w.sim.Fail(errInterrupted)
	default:
		w.sim.Record(b)
	}
}

func (w *World) run(s *System) {
	for range w.Int("nodes") {
		w.AddMachine()
	}
	w.tracksLeaks = s.Description != nil
	w.service = s.New(w)
	if w.service.Script != nil {
		w.startTime = time.Microsecond
		w.service.Script()
		return
	}
	// Not in the main process, after whose steps all goroutines are polled.
	clock := w.sim.Process("plan", sched.Clock{})
	clock.Go(func() {
		for _, f := range slices.SortedStableFunc(slices.Values(w.plan.Faults), byStart) {
			if clock.Sleep(f.At - w.Elapsed()); f.On != "" {
				w.arm(f)
			} else {
				w.Go(func() { w.arm(f) })
			}
		}
	})
	w.Sleep(w.plan.Duration)
	w.healing = true
	w.Sleep(w.over - w.Elapsed())
	w.Eventually(func() error {
		if w.faults > 0 {
			return fmt.Errorf("a fault or an operator's task has not ended; the last retry was: %s", cmp.Or(w.retried, "none"))
		}
		return nil
	})
	w.Logf("all faults are over")
	w.CheckEnd()
	w.shutDown()
}

// Failf ends the run with a violation, at the caller's next wait.
func (w *World) Failf(property, format string, args ...any) {
	w.fail(&Violation{Property: property, Message: fmt.Sprintf(format, args...), Promise: service.Consistent})
}

func (w *World) fail(v *Violation) {
	v.At = w.sim.Elapsed()
	w.Logf("VIOLATION of %s: %s", v.Property, v.Message)
	if w.drawing != nil {
		w.drawing.stopped = true
	}
	w.sim.Fail(v)
}

// Logf adds a line to the log of the run.
func (w *World) Logf(format string, args ...any) {
	if w.printf(format, args...); w.isDrawing() {
		w.drawLog(fmt.Sprintf(format, args...))
	}
}

// printf is Logf for events that the caller draws itself.
func (w *World) printf(format string, args ...any) {
	if w.log != nil {
		_, _ = fmt.Fprintf(w.log, "%11.6f %s\n", w.sim.Elapsed().Seconds(), fmt.Sprintf(format, args...))
	}
}

// ScaleLimits divides the limits of all nodes (see sched.Scheduler.Scale), and
// passes their gauges to observe. It is called before the first node starts.
func (w *World) ScaleLimits(divisor int, observe func(*sched.Scheduler, sched.Gauge, int)) {
	w.sim.Divisor, w.sim.Observed = divisor, observe
}

// Quantize sets sched.Simulation.Quantum, which makes a large cluster cheaper.
func (w *World) Quantize(quantum time.Duration) { w.sim.Quantum = quantum }

// DelayIdle sets sched.Simulation.IdleLag, for the same purpose.
func (w *World) DelayIdle(lag time.Duration) { w.sim.IdleLag = lag }

// Drills reports whether the run ends with drills. A user's application has no such
// setting: its few runs all have them.
func (w *World) Drills() bool { return w.Settings[Drills.Name] != "off" }

// Seed returns that of the plan.
func (w *World) Seed() uint64 { return w.plan.Seed }

// Healing reports whether the time in which faults begin is over.
func (w *World) Healing() bool { return w.healing }

// Elapsed returns the exact time since the start, for histories.
func (w *World) Elapsed() time.Duration { return w.sim.Elapsed() }

// Healed reports whether all faults are over.
func (w *World) Healed() bool { return w.healing && w.faults == 0 }

// pollInterval is how often the main process looks at what it waits for.
const pollInterval = 50 * time.Millisecond

// Await waits in the main process until done returns true. It is a violation of
// liveness if that takes longer than RecoveryBound. what is the expectation.
func (w *World) Await(what string, done func() bool) {
	w.Eventually(func() error {
		if done() {
			return nil
		}
		return errors.New("expected that " + what)
	})
}

// Eventually is Await for a condition that says why it does not hold yet.
func (w *World) Eventually(check func() error) {
	for begun := w.Now(); ; w.Sleep(pollInterval) {
		err := check()
		if err == nil {
			return
		}
		if w.Since(begun) > RecoveryBound {
			w.Failf("liveness", "after %v without a fault: %v", RecoveryBound, err)
		}
	}
}

// Retry repeats a step of an operator's task until it succeeds, in the main process.
// Other faults may get in its way, so it is bounded only once they are over.
func (w *World) Retry(what string, try func() error) {
	for err := try(); err != nil; err = try() {
		w.retried = fmt.Sprintf("%s: %v", what, err)
		w.Logf("operator: %s", w.retried)
		w.Sleep(4 * pollInterval)
	}
	w.Logf("operator: %s: done", what)
}

// Call runs f in a process and waits for it, in the main process. It returns
// ErrKilled if p is nil or ends first. ctx ends after timeout.
func (w *World) Call(p *Process, timeout time.Duration, f func(context.Context) error) error {
	if p == nil {
		return ErrKilled
	}
	result := make(chan error, 1)
	p.Go(func() {
		ctx, cancel := p.WithTimeout(context.Background(), timeout)
		defer cancel()
		result <- f(ctx)
	})
	select {
	case err := <-sched.Case(w.Scheduler, result):
		return err
	case <-sched.Wait(w.Scheduler, p.ended):
		return ErrKilled
	}
}

// ErrKilled means that a process has ended before a call in it.
var ErrKilled = service.ErrKilled

// shutDown stops the nodes one after the other.
func (w *World) shutDown() {
	for _, m := range w.Machines {
		if p := m.Process; p != nil {
			m.Retire()
			p.stop()
			p.checked = true
			w.Await(fmt.Sprintf("%s stops and leaves no goroutine", p.Name), func() bool { return p.Goroutines() == 0 })
			p.Kill()
		}
	}
}
