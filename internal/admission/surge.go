package admission

import "time"

// A window grows slowly, but a sync may take no longer for a thousand writes than
// for one. So a burst can miss deadlines in the queue that it would meet at the
// disk. The gate then surges: it admits the burst beyond the limit of the window.

// surgePause is how long a gate does not surge after a write has run out of time.
const surgePause = 10 * time.Second

// surge speeds up a queue that moves too slowly for its deadlines. If the queue has
// stopped growing, all of it is admitted. Otherwise it may be a lasting overload, so
// the window only doubles, while its latency is low. s is the slot that was just served.
func (g *gate) surge(now time.Time, s slot) (admitted []*ticket) {
	if !g.surges || g.queue.Len() == 0 || now.Before(g.nextSurge) {
		return nil
	}
	w := &g.window
	load, latency := max(s.position, w.commands+1), w.expected()
	// In half a latency, half of the load completes.
	last := g.lastBefore(now.Add(-latency/2), min(load/2, initialWindow))
	growing := last == nil
	if growing {
		last = g.queue.Back().Value.(*ticket)
	}
	rounds := g.queue.Len()/load + 3 // with the current one, its own, and one to spare
	remaining := last.deadline.Sub(now)
	if last.deadline.IsZero() || remaining < latency || remaining > latency*time.Duration(rounds) {
		return nil
	}
	if !growing {
		return g.admitAll(now)
	}
	if latency <= min(w.target(), remaining/4) {
		w.limit = max(w.limit, 2*s.position)
	}
	return nil
}

// admitAll admits the queue, up to the window's bytes.
func (g *gate) admitAll(now time.Time) (admitted []*ticket) {
	for g.queue.Len() > 0 && g.window.bytes < g.window.maxBytes {
		t := g.queue.Front().Value.(*ticket)
		g.admit(now, t)
		admitted = append(admitted, t)
	}
	return admitted
}

// lastBefore returns the last ticket that was queued before a time. It returns nil
// if there is none, or if more than maxLater have followed it.
func (g *gate) lastBefore(at time.Time, maxLater int) *ticket {
	for e, later := g.queue.Back(), 0; e != nil && later <= maxLater; e, later = e.Prev(), later+1 {
		if t := e.Value.(*ticket); t.since.Before(at) {
			return t
		}
	}
	return nil
}

// pauseSurges records that a write has run out of time.
func (a *Controller) pauseSurges() {
	now := a.rt.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	a.gate.nextSurge = now.Add(surgePause)
}
