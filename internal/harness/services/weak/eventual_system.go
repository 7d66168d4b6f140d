package weak

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/harness/services/steps"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/sim/hosted"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/eventual"
	"github.com/tenet-go/tenet/kv/eventual/group"
	"github.com/tenet-go/tenet/machine"
)

// EventualSystem is the eventual store in the simulator.
var EventualSystem = &sim.System{
	Name: EventualDescription.Name, Description: EventualDescription, Faults: []string{"corruption", "unmounted", "members"}, Marks: []string{"eventual"},
	Settings: []service.Setting{bulkSetting, service.Choice("resizing", "off off on")}, // the ring changes throughout the run
	New:      simulateEventual,
}

// eventualCluster is a run under planned faults.
type eventualCluster struct {
	*sim.Described
	layout
	// disks has the durable state of each node that has started.
	disks map[machine.NodeID]*eventual.Storage
	// handed has the last ring version in which a node has held only its own partitions.
	handed       map[machine.NodeID]uint64
	acknowledged []result
}

func simulateEventual(w *sim.World) sim.Service {
	c := &eventualCluster{
		Described: w.Describe(EventualDescription), layout: layoutOf(w.Settings),
		disks: map[machine.NodeID]*eventual.Storage{}, handed: map[machine.NodeID]uint64{},
	}
	resize, resizing := hosted.Alone(c.resize), w.Bool("resizing")
	w.Go(func() {
		for resizing {
			w.Sleep(w.Jitter(2 * w.Election()))
			resize(sim.Fault{Seed: w.Rand().Uint64(), For: w.Jitter(w.Election())}, c.anyMachine())
			resizing = !w.Healing()
		}
	})
	s := hosted.Service(c.Described)
	s.Faults["members"], s.Watch = resize, steps.Watch(w, c.watch)
	s.Check = func() {
		w.Await("the changes of the ring finish", func() bool { return !resizing })
		c.Run.Eventually(c.ownersAgree)
		c.Workload.Check()
	}
	s.State = func() { c.Run.Eventually(c.ownersAgree) }
	s.Finish = func() {
		if w.Rand().IntN(3) == 0 {
			c.checkDeparture()
		} else {
			c.checkLastNode()
		}
	}
	return s
}

func (c *eventualCluster) anyMachine() *sim.Machine {
	return c.World.Machines[c.World.Rand().IntN(len(c.World.Machines))]
}

// resize shrinks the ring, may replace nodes, and grows it again. The nodes outside
// keep their clients.
func (c *eventualCluster) resize(f sim.Fault, m *sim.Machine) bool {
	w := c.World
	changeTo := func(nodes []machine.NodeID) {
		w.Retry(fmt.Sprint("change the ring to ", nodes), func() error { return c.change(m, nodes) })
	}
	for range 1 + f.Seed%2 {
		changeTo(hosted.SomeNodes(w, f, m, c.replicas))
		w.Sleep(f.For / 2)
		f.Seed++
	}
	changeTo(c.Run.Members())
	return len(w.Machines) > c.replicas
}

const changeIsDone = "a change that is reported is done"

// change changes the ring at a node, and checks that no crash can take a success back.
func (c *eventualCluster) change(at *sim.Machine, nodes []machine.NodeID) error {
	if err := c.Run.At(at.ID, func(ctx context.Context, client *service.Client) error {
		_, err := changeRing.Call(ctx, client, nodes)
		return err
	}); err != nil {
		return err
	}
	version, r := c.disks[at.ID].Ring().Version, place(c.World.Settings, nodes)
	for p := range r.Partitions() {
		for _, id := range r.Owners(p) {
			if disk := c.disks[id]; disk.Ring().Version != version || disk.Waiting(p) {
				c.Run.Fail(service.Honest, changeIsDone, fmt.Sprintf("node %d has not stored partition %d of ring %d", id, p, version))
			}
		}
	}
	return nil
}

// ownersAgree compares the disks, since a read would repair what anti-entropy misses.
func (c *eventualCluster) ownersAgree() error {
	r := place(c.World.Settings, c.Run.Members())
	for p := range r.Partitions() {
		first := r.Owners(p)[0]
		for _, id := range r.Owners(p)[1:] {
			if eventual.SumOf(c.disks[id].Entries(p)...).Live != eventual.SumOf(c.disks[first].Entries(p)...).Live {
				return fmt.Errorf("the nodes %d and %d store different values of partition %d", first, id, p)
			}
		}
	}
	return nil
}

// checkDeparture checks that Change waits for the leaving nodes, none of which is suspected.
func (c *eventualCluster) checkDeparture() {
	m := c.anyMachine()
	nodes := hosted.SomeNodes(c.World, sim.Fault{Seed: c.World.Rand().Uint64()}, m, c.replicas)
	c.Run.Eventually(func() error { return c.change(m, nodes) })
	version := c.disks[m.ID].Ring().Version
	for _, id := range c.Run.Members() {
		if !slices.Contains(nodes, id) && c.handed[id] < version {
			c.Run.Fail(service.Honest, changeIsDone, fmt.Sprintf("node %d has not handed off its partitions in ring %d", id, version))
		}
	}
}

// checkLastNode takes all nodes but one away. The calls that need others must fail
// after Config.Timeout, both before and after those are suspected.
func (c *eventualCluster) checkLastNode() {
	last, r := c.anyMachine(), place(c.World.Settings, c.Run.Members())
	i := slices.IndexFunc(sharedKeys, func(key string) bool { return c.quorum > 1 || !slices.Contains(r.Owners(r.Partition(key)), last.ID) })
	if i < 0 {
		return
	}
	for _, m := range c.World.Machines {
		if m != last {
			m.Retire()
			m.PowerOff()
		}
	}
	names, calls := []string{"StrictKeys", "StrictRead", "Write"}, []op{strictKeys, strictRead, Write}
	if c.config.Sloppy && c.quorum == 1 {
		calls = calls[:2]
	}
	bound := cmp.Or(c.config.Timeout, 2*time.Second) + c.World.Election()
	for range 2 {
		c.Run.Together(len(calls), func(k int) {
			err := c.Run.In(c.Run.Client(last.ID), bound, func(ctx context.Context, client *service.Client) error {
				_, err := calls[k].Call(ctx, client, Request{Write: kv.Write{Key: sharedKeys[i]}})
				return err
			})
			if !errors.Is(err, group.ErrUnavailable) {
				c.Run.Failf(service.APIContract, "without a quorum, %s must return ErrUnavailable within %v, but returns: %v", names[k], bound, err)
			}
		})
	}
}
