package service

import "time"

// End is a cluster whose faults have ended. Each driver fills it in, and all
// runs then get the same check. A function returns once its demand is met, and
// otherwise fails the run.
type End struct {
	// Thread is the driver's. Its clients make no calls of their own accord.
	Thread
	Logf func(format string, args ...any)
	// LongestFault is the length of the longest fault, if that was over a minute.
	LongestFault time.Duration

	// Calls demands that the calls of each client succeed.
	Calls func()
	// Health demands that each node is ready, and reports no problem.
	Health func()
	// State demands that all nodes have the same state, with all that was
	// acknowledged. Only Workload.Lost excuses a missing write.
	State func()
	// Early has the checks that a timer or a restart could make pass, and the
	// drills that leave the service usable.
	Early func()
	// Grow adds a member, if the service can.
	Grow func()
	// Restart takes one of the earlier members down, and starts it again.
	Restart func()
}

// Check is the check with which every run ends. That each step was safe does
// not show that the service is usable in the end: a timer may still do harm, and
// a node may have a right state that it can neither recover nor pass on.
func (e End) Check() {
	e.Calls()
	e.Early()

	wait := e.runOutTime()
	e.Logf("the end: timers run out for %v", wait)
	e.Sleep(wait)

	e.Logf("the end: a node is added, and another restarts")
	e.Grow()
	e.Restart()

	e.Calls()
	e.Health()
	e.State()
}

// patientRuns is the n for which one simulated run in n waits for MinuteTimers,
// although its faults were short. That wait costs as much as ten such runs.
const patientRuns = 128

// runOutTime returns how long the idle cluster is left alone. That outlasts each
// timer that a fault has outlasted, up to that of sessions.
func (e End) runOutTime() time.Duration {
	simulated := e.Scheduler != nil
	switch {
	case e.LongestFault > SessionTimer:
		return Outlast(SessionTimer)
	case e.LongestFault > MinuteTimers:
		return Outlast(MinuteTimers)
	case simulated && e.Rand().IntN(patientRuns) == 0:
		return Outlast(MinuteTimers)
	}
	return Outlast(SecondTimers)
}
