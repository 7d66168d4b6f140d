package driver

// Job is work that may block, such as a call of a store, a transport or an FSM.
// It runs beside the event loop, and must not touch the loop's state. It returns
// an event, which the loop then runs with the job's result.
type Job func() (event func())

// Lane runs jobs one after the other. Only the event loop may use it.
type Lane struct {
	start func(Job)
	// jobs begins with the one that is running. The lane has no limit of its
	// own: each of its users has one job in it at a time.
	jobs []Job
}

// NewLane returns a lane that starts each job with start.
func NewLane(start func(Job)) *Lane { return &Lane{start: start} }

// Idle reports whether no job is running.
func (l *Lane) Idle() bool { return len(l.jobs) == 0 }

// Go runs a job after the events of all earlier ones.
func (l *Lane) Go(job Job) {
	l.jobs = append(l.jobs, job)
	if len(l.jobs) == 1 {
		l.startFirst()
	}
}

func (l *Lane) startFirst() {
	job := l.jobs[0]
	l.start(func() func() {
		event := job()
		return func() {
			event()
			l.finishFirst()
		}
	})
}

func (l *Lane) finishFirst() {
	l.jobs[0] = nil // the job may hold much memory
	l.jobs = l.jobs[1:]
	if len(l.jobs) > 0 {
		l.startFirst()
	}
}
