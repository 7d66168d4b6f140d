package sim

import (
	"context"

	"github.com/tenet-go/tenet/internal/harness/service"
)

// CheckEnd makes the check of the end, in the main process. The faults are over. Only
// a Service.Script needs to call it.
func (w *World) CheckEnd() {
	service.End{
		Thread:  service.Thread{Scheduler: w.Scheduler},
		Logf:    w.Logf,
		Calls:   w.awaitService,
		Health:  w.checkHealth,
		State:   w.checkState,
		Early:   w.checkEarly,
		Grow:    func() { callIfSet(w.service.Grow) },
		Restart: w.restartOne,
	}.Check()
	callIfSet(w.service.Finish)
	w.result.Demands[service.Consistent]++
}

func callIfSet(f func()) {
	if f != nil {
		f()
	}
}

func (w *World) checkEarly() {
	if w.tracksLeaks && w.described != nil {
		w.described.checkLeaks() // before Check, which may restart nodes
	}
	callIfSet(w.service.Check)
}

// restartOne takes a node down in any way. Its machine starts it again.
func (w *World) restartOne() {
	machines := w.InUse()
	if w.service.Grow != nil && len(machines) > 1 { // the last one may be new
		machines = machines[:len(machines)-1]
	}
	m := pick(w.Rand(), machines)
	w.Logf("%s restarts", m.name)
	pick(w.Rand(), []func(){m.Kill, m.PowerOff, m.Stop})()
}

func (w *World) checkHealth() {
	callIfSet(w.service.Health)
	if w.described == nil {
		return
	}
	run := w.described.Run
	health := func(ctx context.Context, c *service.Client) error { return c.Local.(service.Node).Health(ctx) }
	for _, id := range run.Members() {
		if w.service.Impaired == nil || !w.service.Impaired(id) {
			run.Eventually(func() error { return run.At(id, health) })
		}
	}
}

func (w *World) checkState() {
	callIfSet(w.service.State)
	if w.described != nil {
		w.described.Workload.Check()
	}
}
