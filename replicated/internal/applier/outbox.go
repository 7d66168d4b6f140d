package applier

import (
	"sync"
	"time"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
)

// maxHold is how long an outcome waits for later commands of its request.
const maxHold = time.Millisecond

// outbox collects the outcomes for consecutive request IDs, so that commands which
// were proposed together complete together. A timer keeps a slow command from
// delaying those before it.
type outbox struct {
	rt     *sched.Scheduler
	settle func(first machine.RequestID, outcomes []rsm.Outcome)

	mu       sync.Mutex
	first    machine.RequestID
	outcomes []rsm.Outcome
	timer    *sched.Timer // nil unless it runs
}

// add takes an outcome, unless id is 0.
func (o *outbox) add(id machine.RequestID, outcome rsm.Outcome) {
	if id == 0 {
		return
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	o.put(id, outcome)
}

// addAll is add for each entry, with its request.
func (o *outbox) addAll(ids []machine.RequestID, entries []rsm.Logged) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for i, id := range ids {
		if id != 0 {
			o.put(id, entries[i].Outcome)
		}
	}
}

// put is add with mu held, for an id that is not 0.
func (o *outbox) put(id machine.RequestID, outcome rsm.Outcome) {
	if !o.continues(id) {
		o.send()
		o.first = id
	}
	o.outcomes = append(o.outcomes, outcome)
}

// expect must precede work of unknown duration for an entry. id may be 0.
func (o *outbox) expect(id machine.RequestID) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if !o.continues(id) {
		o.send()
	} else if o.timer == nil {
		o.timer = new(o.rt.AfterFunc(maxHold, o.flush))
	}
}

// flush delivers all outcomes.
func (o *outbox) flush() {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.send()
}

// settle is outbox.flush at the end of a run of entries.
func (a *Applier) settle() {
	if a.config.Settling != nil && !a.outbox.empty() {
		a.config.Settling()
	}
	a.outbox.flush()
}

func (o *outbox) empty() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.outcomes) == 0
}

// continues reports whether id follows the outcomes so far. mu is held.
func (o *outbox) continues(id machine.RequestID) bool {
	return len(o.outcomes) > 0 && id == o.first+machine.RequestID(len(o.outcomes))
}

// send is flush with mu held.
func (o *outbox) send() {
	if len(o.outcomes) == 0 {
		return
	}
	if o.timer != nil {
		o.timer.Stop()
		o.timer = nil
	}
	o.settle(o.first, o.outcomes)
	clear(o.outcomes)
	o.outcomes = o.outcomes[:0]
}
