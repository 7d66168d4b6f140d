package contract

import (
	"fmt"
	"time"

	"github.com/tenet-go/tenet/internal/harness/corrupt"
	"github.com/tenet-go/tenet/internal/harness/service"
)

// repairs damages one node after the other, or deletes the databases of several. The
// operator repairs each node that refuses to start, and a second fault hits meanwhile.
func (t *trial) repairs() {
	t.begin()
	t.fill(16<<10, 1<<10)
	for range 1 + t.Rand().IntN(3) {
		t.demandService(service.Available)
		damaged := []*node{t.victim()}
		if !t.tolerated(damaged...) {
			return
		}
		damage := t.corrupt
		if damaged[0].database.Used() > 0 && t.oneIn(2) {
			if damage = t.deleteDatabase; t.oneIn(2) { // all logs are intact, so no vote is lost
				damaged = append(damaged, pick(t, without(t.members, damaged...)...))
			}
		}
		t.burst()
		t.Together(len(damaged), func(i int) { t.bringBack(damaged[i], damage) })
	}
}

func (t *trial) corrupt(n *node) {
	image, err := corrupt.Read(n.disk.Folder())
	if faults := image.Faults(1 + int(n.disk.Used()/100) + t.Rand().IntN(2000)); err == nil && len(faults) > 0 {
		f := pick(t, faults...)
		t.tell("corruption", "%v is corrupted: %s", n, f.Name)
		n.disk = t.newDisk()
		err = image.With(f).Write(n.disk.Folder())
	}
	if err != nil {
		panic(err) // the node is down, and its disk has no fault
	}
}

func (t *trial) deleteDatabase(n *node) {
	t.tell("lost-database", "%v loses its database", n)
	n.database = t.newDisk()
}

// bringBack damages a node, and demands that it serves again.
func (t *trial) bringBack(n *node, damage func(*node)) {
	t.halt(n)
	damage(n)
	n.excused, n.err = true, nil
	t.start(n)
	again := t.oneIn(2)
	t.demand(service.Operable, "a repair finishes", t.run.Within(taskBound, func() error {
		if n.err != nil {
			t.kill(n)
			t.tell("repair", "%v is repaired", n)
			if err := t.tool(n, t.d.Repair); err != nil {
				return fmt.Errorf("%v cannot be repaired: %w", n, err)
			}
			n.err = nil
			t.start(n)
			if again {
				again = false
				t.Sleep(t.Jitter(2 * time.Second >> t.Rand().IntN(8)))
				t.tell("power", "%v loses power", n)
				if t.powerOff(n); t.oneIn(2) {
					t.corrupt(n)
				}
				t.start(n)
			}
		}
		if err := t.probeAll(n.client()); err != nil {
			return fmt.Errorf("at %v, %w", n, err)
		}
		return t.health(n)
	}))
	n.excused = false
}
