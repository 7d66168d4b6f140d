package sched

// Scale returns a limit of production, divided by Simulation.Divisor, so that short
// runs reach it. The result is at least 1.
func (s *Scheduler) Scale(limit int) int {
	if s == nil || s.sim.Divisor <= 1 {
		return limit
	}
	return max(limit/s.sim.Divisor, 1)
}

// Buffer returns the first size of a buffer that grows on demand. It is small in a
// simulation, which would otherwise spend much of its time on clearing memory.
func (s *Scheduler) Buffer(size int) int {
	if s == nil {
		return size
	}
	return min(size, 1<<10)
}

// Gauge names a size that has a documented bound.
type Gauge string

// The gauges of a node.
const (
	Inbox       Gauge = "bytes in a group's inbox"
	SendQueue   Gauge = "bytes queued for a peer"
	Receiving   Gauge = "bytes of partly received requests"
	Serving     Gauge = "bytes of requests in progress"
	Queued      Gauge = "commands queued at the leader"
	QueuedBytes Gauge = "bytes queued at the leader"
	Backlog     Gauge = "bytes of entries that wait for Apply"
	Admitted    Gauge = "commands that a session has admitted"
	Results     Gauge = "bytes of results that sessions keep"
)

// Observe reports the size of a gauge to the simulation. A queue that takes one
// item of any size reports its size without the newest item. It never waits.
func (s *Scheduler) Observe(g Gauge, size int) {
	if s != nil && !s.killed && s.sim.Observed != nil {
		s.sim.Observed(s, g, size)
	}
}
