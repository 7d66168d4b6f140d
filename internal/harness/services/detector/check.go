package detector

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
)

// check waits until the serving nodes trust exactly each other. If the driver
// allows it, one of them then crashes and restarts.
func (w *workload) check() {
	nodes := w.Serving()
	w.settle(nodes)
	if w.Outage == nil {
		return
	}
	victim := nodes[w.Rand().IntN(len(nodes))]
	others := slices.DeleteFunc(slices.Clone(nodes), func(id machine.NodeID) bool { return id == victim })
	// Only virtual time is exact enough for bounds, and random gossip has none.
	timed := w.Scheduler != nil && len(others) > 0 && len(nodes) <= smallGroup
	for range 2 { // no change is reported about a member's first life
		if timed {
			w.Sleep(calmIntervals * w.Election())
		}
		w.Outage(victim, func() {
			if timed {
				w.timeDetection(victim, others)
			}
			w.settle(others)
			w.Eventually(func() error { return w.detected(victim, others) })
			w.crashes++
		})
		w.settle(nodes)
	}
}

const (
	// calmIntervals is how long a member that faults have slowed down takes to
	// regain its pace.
	calmIntervals = 15
	// quietIntervals is how long a settled member reports no change.
	quietIntervals = 5
)

// timeDetection checks how long the others take to declare a node dead that has
// just crashed.
func (w *workload) timeDetection(victim machine.NodeID, others []machine.NodeID) {
	interval, suspicion, begun := w.Election(), suspicionTime(w.Settings, len(others)+1), w.Elapsed()
	bound := w.Patience // the adaptive methods remember the faults
	switch {
	case w.probing: // a round of probes, and the one that fails
		bound = time.Duration(len(others)+2)*interval + suspicion
	case w.Setting("detection") == "fixed":
		bound = (3+1)*interval + suspicion
	}
	err := w.Within(bound, func() error { return w.detected(victim, others) })
	took := w.Elapsed() - begun
	if err == nil && took < suspicion {
		err = errors.New("it had too little time to refute the suspicion")
	}
	if err != nil {
		w.Fail(service.OnTime, "crashes are detected on time", fmt.Sprintf("%v after node %d crashed, with an interval of %v: %v", took, victim, interval, err))
	}
}

func (w *workload) detected(victim machine.NodeID, others []machine.NodeID) error {
	return w.inspect(others, func(_ *observer, v View) error {
		if m := v.member(victim); m.Status != detector.Dead {
			return fmt.Errorf("%v, expected dead", m)
		}
		return nil
	})
}

// inspect returns the first error that f finds in the views of nodes.
func (w *workload) inspect(nodes []machine.NodeID, f func(*observer, View) error) error {
	for _, id := range nodes {
		if err := w.At(id, func(ctx context.Context, c *service.Client) error {
			v, err := w.look(ctx, c)
			if err != nil {
				return err
			}
			return f(w.observers[id], v)
		}); err != nil {
			return err
		}
	}
	return nil
}

// settle waits until exactly these nodes are alive at each of them, and nothing changes.
func (w *workload) settle(nodes []machine.NodeID) {
	w.Eventually(func() error {
		lives := map[machine.NodeID]uint32{}
		return w.inspect(nodes, func(o *observer, v View) error {
			if err := w.knows(v, nodes); err != nil {
				return err
			}
			if !slices.Equal(v.running(), nodes) {
				return fmt.Errorf("the members are %v, expected %v to be alive, with the detection %q and the discovery %q",
					v.Members, nodes, w.Setting("detection"), w.Setting("discovery"))
			}
			for _, id := range nodes {
				m := v.member(id)
				if life, seen := lives[id]; m.Status != detector.Alive || seen && life != m.Incarnation.Life() {
					return fmt.Errorf("%v, expected it alive and in the same life at all nodes", m)
				}
				lives[id] = m.Incarnation.Life()
				// Real processes reach each other through proxies.
				if want := w.observers[id].address; v.Addresses[id] != want && w.Client(id) != nil && w.Client(id).Local != nil {
					return fmt.Errorf("member %d has the address %q, expected %q", id, v.Addresses[id], want)
				}
			}
			return w.matchesChanges(o, v)
		})
	})
}

// knows returns an error unless a view has an entry for each node.
func (w *workload) knows(v View, nodes []machine.NodeID) error {
	for _, id := range nodes {
		if _, known := v.Addresses[id]; !known {
			return fmt.Errorf("member %d is unknown, with the detection %q and the discovery %q", id, w.Setting("detection"), w.Setting("discovery"))
		}
	}
	return nil
}

// matchesChanges returns an error unless the changes have ended, and add up to the view.
func (w *workload) matchesChanges(o *observer, v View) error {
	if o.first == nil || w.Elapsed()-o.changedAt < quietIntervals*w.Election() {
		return errors.New("the status of a member keeps changing")
	}
	for _, m := range v.Members {
		last, reported := o.last[m.ID]
		if !reported {
			last = o.first.member(m.ID)
		}
		unheard := !reported && last.Status == detector.Left && m.Status == detector.Dead
		if last.Status != m.Status && !unheard {
			return fmt.Errorf("%v, but the last change was to %v", m, last.Status)
		}
	}
	if q := v.Quality; !w.slowReader && (q.Mistakes != o.mistakes || q.Detections != o.verdicts-o.mistakes) {
		return fmt.Errorf("the quality is %q, but %d deaths were reported, and %d of them refuted", q, o.verdicts, o.mistakes)
	}
	return nil
}
