package sim

import "slices"

// effects counts the events at a machine that show that a fault has hit something.
type effects struct{ syncs, diskErrors, writes int }

// watch is called before a common fault begins. Its result is called after the
// end, and reports whether the fault has had an effect. Only such faults count.
func (w *World) watch(f Fault, m *Machine) (hit func() bool) {
	up := func(m *Machine) bool { return m.Process != nil }
	known := true
	switch f.Kind {
	case "kill", "power":
		known = up(m)
	case "stop":
		known = up(m) && m.Process.Stopping.Err() == nil
	case "blackout":
		known = slices.ContainsFunc(w.InUse(), up)
	case "pause", "starve":
		if up(m) {
			return Claim(&m.Process.Paused)
		}
	case "slow-disk", "stalled-disk":
		return Claim(&m.effects.syncs)
	case "full-disk", "disk-error":
		return Claim(&m.effects.diskErrors)
	case "slow-link":
		return Claim(&m.effects.writes)
	case "isolate", "depose", "partition", "split", "one-way", "cut-links", "firewall", "dns", "black-hole":
		return Claim(&w.heldUp)
	}
	return func() bool { return known }
}

// Claim returns a function that reports whether there has been an event since the
// call. It takes that event, so that overlapping faults do not share one.
func Claim(events *int) func() bool {
	before := *events
	return func() bool {
		if *events <= before {
			return false
		}
		*events--
		return true
	}
}
