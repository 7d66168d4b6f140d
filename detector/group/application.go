package group

import (
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// application is the host.Application that receives the machine's changes.
type application struct {
	*host.Runner
	*Detector
}

// Apply implements host.Application.
func (a application) Apply(c machine.Command) { a.note(c.(detector.Change)) }

// Tell implements host.Application.
func (a application) Tell(from machine.NodeID, message []byte) { a.receiveAddresses(from, message) }

// Listed returns the members that the host must not forget. See host.Config.AnyPeer.
func (a application) Listed(private.Key) []machine.NodeID { return a.lastView().upTo(detector.Dead) }

// withheld is a change to alive that waits for its member's address.
type withheld struct {
	detector.Change
	since time.Time
}

// addressWait bounds that wait: a member with neither Address nor Seeds passes on
// no addresses.
const addressWait = 30 * time.Second

// note keeps a change for Changes, and measures it.
func (d *Detector) note(c detector.Change) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.unaddressed = slices.DeleteFunc(d.unaddressed, func(old withheld) bool { return old.ID == c.ID })
	if d.open && c.Status == detector.Alive && d.Address(c.ID) == "" {
		d.unaddressed = append(d.unaddressed, withheld{c, d.rt.Now()})
	} else {
		d.publish(c)
	}
	d.measure(c, d.rt.Since(d.begun))
}

// publishAddressed publishes the changes whose addresses have arrived.
func (d *Detector) publishAddressed() {
	d.mu.Lock()
	defer d.mu.Unlock()
	var waiting []withheld
	for _, c := range d.unaddressed {
		if d.Address(c.ID) == "" && d.rt.Since(c.since) < addressWait {
			waiting = append(waiting, c)
		} else {
			d.publish(c.Change)
		}
	}
	d.unaddressed = waiting
}

// publish passes a change to Changes. The caller holds mu.
func (d *Detector) publish(c detector.Change) {
	d.changes = append(d.changes, c)
	if len(d.changes) > 2*d.members+16 {
		d.changes = latest(d.changes)
		d.members = max(d.members, len(d.changes))
	}
	select {
	case d.more <- struct{}{}:
	default:
	}
}

// latest returns the last change of each member.
func latest(changes []detector.Change) []detector.Change {
	last := map[machine.NodeID]int{}
	for i, c := range changes {
		last[c.ID] = i
	}
	kept := changes[:0]
	for i, c := range changes {
		if last[c.ID] == i {
			kept = append(kept, c)
		}
	}
	return kept
}

func (d *Detector) take() (detector.Change, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.consumed = true
	if len(d.changes) == 0 {
		return detector.Change{}, false
	}
	c := d.changes[0]
	d.changes = d.changes[1:]
	return c, true
}

func (d *Detector) waiting() int {
	d.mu.Lock()
	defer d.mu.Unlock()
	return len(d.changes)
}

// measure reports a change to the meter. It assumes that the last contact with
// a member was one interval before the member became suspect.
func (d *Detector) measure(c detector.Change, now time.Duration) {
	if c.ID == d.host.Identity().Node {
		return
	}
	if life := c.Incarnation.Life(); d.lives[c.ID] != life {
		d.watch(c.ID, life, now)
	}
	switch c.Status {
	case detector.Alive:
		d.meter.Trust(c.ID, now)
		delete(d.suspect, c.ID)
	case detector.Suspect:
		d.suspect[c.ID] = max(now-d.interval, 0)
	case detector.Dead:
		heard, known := d.suspect[c.ID]
		if !known {
			heard = max(now-d.interval, 0)
		}
		d.meter.Suspect(c.ID, now, heard)
	case detector.Left:
		d.unwatch(c.ID, now)
	}
}

func (d *Detector) unwatch(id machine.NodeID, now time.Duration) {
	d.meter.Forget(id, now)
	delete(d.lives, id)
	delete(d.suspect, id)
}

// watch starts measuring a member after its start or restart.
func (d *Detector) watch(id machine.NodeID, life uint32, now time.Duration) {
	d.lives[id] = life
	delete(d.suspect, id)
	d.meter.Watch(id, now)
}
