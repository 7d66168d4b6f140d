package lock

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/internal/timing"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
)

// session is what the log shows of a client's session.
type session struct {
	// renewed is when its last command was first applied.
	renewed time.Duration
	// requests are those that have a note.
	requests []*request
}

func (w *workload) observe(from machine.NodeID, event any) {
	switch e := event.(type) {
	case applied:
		w.observeCommand(from, e)
	case timing.Violation:
		w.Fail(service.OnTime, e.Property, e.Message)
	}
}

func (w *workload) observeCommand(from machine.NodeID, e applied) {
	if first, ok := w.log[e.Index]; ok {
		if e != first {
			w.Failf("replicas agree", "node %d has %v, and another has %v", from, e, first)
		}
		return
	}
	w.log[e.Index] = e
	command, answer := e.decode()
	if want := w.model.execute(command, answer.Session); answer.Outcome != want || answer.Tick != w.model.tick || e.Census != w.model.census() {
		w.Failf("replicas agree with the model", "node %d has %v, expected %v in tick %d and %+v", from, e, want, w.model.tick, w.model.census())
	}
	w.ticks.See(w.Run, w.model.tick)
	switch op := command.Op.(type) {
	case lock.Acquire:
		s := w.renew(op.Session)
		if q := w.noted[op.Note]; q != nil && (answer.Outcome == lock.Granted || answer.Outcome == lock.Waiting) {
			q.index, s.requests = e.Index, append(s.requests, q)
			w.checkRefusal(q)
		}
	case lock.Renew:
		w.renew(op.Session)
	case lock.RenewAll:
		for _, id := range op.Sessions {
			w.renew(id)
		}
	case lock.Release:
		w.renew(op.Session)
	}
}

// renew checks that a client gives up its locks within the TTL, less its margin for
// drift, after the session's last command was first applied. The service seldom
// expires them as early as it may.
func (w *workload) renew(id uint64) *session {
	s, now := cmp.Or(w.sessions[id], &session{}), w.Elapsed()
	w.sessions[id], s.renewed = s, now
	if w.Scheduler == nil { // only the simulator has exact clocks, and timers that end with the run
		return s
	}
	span := float64(w.ttl) * (1 - cmp.Or(drift(w.Settings), defaultDrift)) / (1 - float64(w.Int("drift"))/100) // on the slowest clock
	w.Scheduler.AfterFunc(time.Duration(span)+time.Microsecond, func() {
		for _, q := range s.requests {
			if s.renewed == now && q.Owner != archiveClient && q.valid() {
				w.Fail(service.OnTime, "a lease ends in time", q.String()+" is still held, and its session was last renewed at "+now.String())
			}
		}
	})
	return s
}

func (w *workload) beforeBackup() func(index uint64) { return w.rewind }

// rewind expects the state of a backup that ends at a log index.
func (w *workload) rewind(index uint64) {
	maps.DeleteFunc(w.log, func(i uint64, _ applied) bool { return i > index })
	w.model, w.ticks.Restored = newModel(), true
	for _, i := range slices.Sorted(maps.Keys(w.log)) {
		command, answer := w.log[i].decode()
		w.model.execute(command, answer.Session)
	}
	for _, q := range w.requests {
		q.lost = true
	}
}
