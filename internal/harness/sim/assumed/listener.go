package assumed

import "github.com/tenet-go/tenet/internal/tap"

// listener takes the events of one application in one process.
type listener struct {
	place       Place
	replica     *replica
	twopc       *embedded
	coordinator *coordinator
}

// Listener returns what watches a replica and its application.
func (r *Run) Listener(p Place) tap.Listener {
	c, g := r.locate(p)
	// The storage of a log without a proof is not watched, so any other disk may lack records.
	if last, hasRun := c.disks[p.Identity.Node]; hasRun && last != p.Disk {
		c.hasLostData = true
	}
	c.disks[p.Identity.Node] = p.Disk

	where := p.String()
	return &listener{
		place: p,
		replica: &replica{
			sessions: checker{r, Sessions, where}, locks: checker{r, Lock, where},
			number: p.Group, cluster: c, group: g, isRestored: p.Identity.Restored,
		},
		twopc:       &embedded{checker{r, TwoPC, where}, &c.twopc},
		coordinator: &coordinator{checker{r, Coordinator, where}, c, p.Identity.Restored},
	}
}

func (l *listener) Note(event any) {
	if l.place.Killed() {
		return
	}
	l.replica.note(event)
	// What an application does for an entry happens once, although each replica
	// repeats it.
	if l.replica.repeats() {
		return
	}
	l.twopc.note(event)
	l.coordinator.note(event)
}
