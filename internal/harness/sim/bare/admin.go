package bare

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
)

var setting = host.Setting{Name: "color", Value: "blue"}

// startGroups leaves some groups unopened, whose records the host must keep.
func (n *node) startGroups() error {
	for _, id := range n.stored.ids() {
		if n.host.Destroyed(id) && !n.warned {
			n.checkErased(id)
		}
		if s := n.stored.groups[id]; !s.doomed && (id == firstGroup || !s.opened || n.c.oneIn(2)) {
			if err := n.start(id); err != nil {
				return err
			}
		}
	}
	return nil
}

// runnerLimit is small, so that calls wait for slots.
const runnerLimit = 4

func (n *node) start(id uint64) (err error) {
	g := &group{n: n, stored: n.stored.groups[id], timers: map[number]time.Time{}, latest: map[machine.NodeID]uint64{}}
	if g.hosted, err = n.host.Recover(host.GroupConfig{ID: id, Protocol: protocol{id, g}, Codec: protocol{}}); err != nil {
		return err
	}
	recovered := storageOf(g.hosted.Storage())
	err = g.stored.check(recovered)
	n.demand(err == nil, durability, "group %d: %v", id, err)
	g.state, g.Runner = recovered.last.State, host.NewRunner(g.hosted, runnerLimit)
	g.stored.opened, g.stored.states = true, []state{g.state}
	if n.c.oneIn(8) {
		if err := g.reseed(); err != nil {
			return err
		}
	}
	if id == firstGroup {
		if err := n.host.Require(id, setting); err != nil {
			return err
		}
	}
	if err := g.hosted.Start(g); err != nil {
		return err
	}
	n.groups[id] = g
	g.setPeers(n.c.w.Peers())
	return nil
}

// reseed replaces the records twice, so that the log may drop the first summary.
func (g *group) reseed() error {
	g.hosted.Rewrite(g.state.summary())
	g.state.Writes++
	g.stored.states = append(g.stored.states, g.state)
	if err := g.hosted.Reseed(g.state.summary()); err != nil {
		return err
	}
	g.stored.acknowledge(g.state)
	g.n.inspect()
	return nil
}

// running returns the groups that run.
func (n *node) running() (groups []*group) {
	for _, id := range n.stored.ids() {
		if g := n.groups[id]; g != nil && (id == firstGroup || g.hosted.Err() == nil) {
			groups = append(groups, g)
		}
	}
	return groups
}

// administer takes the next step in the life of a group.
func (n *node) administer(ctx context.Context) error {
	if n.administering {
		return errors.New("another task is in progress")
	}
	n.administering = true
	defer func() { n.administering = false }()
	defer n.inspect()
	id := pick(n.c, slices.DeleteFunc(n.stored.ids(), func(id uint64) bool { return n.stored.groups[id].destroyed })...)
	switch s, g := n.stored.groups[id], n.groups[id]; {
	case id == firstGroup:
		return n.create()
	case s.doomed || n.c.oneIn(4):
		return n.destroy(ctx, id)
	case g == nil:
		return n.startLate(id)
	case n.c.oneIn(2):
		return g.close(ctx)
	default:
		err := n.host.Quarantine(id, "a test")
		s.quarantined = s.quarantined || err == nil
		return err
	}
}

// startLate starts a group on a node that is ready, which stops if that fails.
func (n *node) startLate(id uint64) error {
	err := n.start(id)
	if err != nil {
		n.hasGivenUp = true
		n.first().hosted.Fail(err)
	}
	return err
}

func (n *node) create() error {
	id := n.stored.nextGroup
	if err := n.host.CreateGroup(id, []machine.NodeID{n.id}); err != nil {
		return err
	}
	n.stored.groups[id], n.stored.nextGroup = &storedGroup{states: []state{{}}, created: true}, id+2
	return n.startLate(id)
}

func (n *node) destroy(ctx context.Context, id uint64) error {
	if g := n.groups[id]; g != nil {
		if err := g.close(ctx); err != nil {
			return err
		}
	}
	s := n.stored.groups[id]
	s.doomed = true
	if err := n.host.DestroyGroup(id); err != nil {
		return err
	}
	s.destroyed = true
	n.checkErased(id)
	return nil
}

func (n *node) checkErased(id uint64) {
	subs, _ := n.Folder.Subs() // it fails only after a crash
	n.demand(!slices.Contains(subs, fmt.Sprint("blobs-", id)), bounded, "group %d is destroyed, and still has a directory", id)
}

// close shuts a group down amid a request that has a caller, and one that has none.
func (g *group) close(ctx context.Context) error {
	n := g.n
	g.setPeers(nil)
	result := make(chan error, 1)
	n.Go(func() { result <- g.write(context.Background(), 0) })
	n.Sleep(n.Jitter(n.c.w.Duration("sync")))
	ended := false
	_, refused := g.Start(host.Request{Op: action(func(machine.RequestID, *machine.Output) {}), Done: func(machine.Result, error) { ended = true }})
	if err := g.Shutdown(ctx); err != nil {
		return err
	}
	n.demand(ended || refused != nil, outcomes, "a group has stopped, and has neither executed nor refused a request")
	err := <-sched.Wait(n.Scheduler, result)
	n.demand(!errors.Is(err, machine.ErrUnknown) || n.host.Err() != nil, outcomes, "Shutdown has not waited for a call: %v", err)
	return nil
}

func (n *node) confirm(ctx context.Context) error {
	err := n.host.Confirm(ctx, firstGroup)
	if s := n.first().stored; err == nil && !s.confirmed {
		s.confirmed = true
		n.inspect()
	}
	return err
}
