package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// With Application.ReplaceDead, the leaders decide which members vote, and the
// operator only adds spares. So the kinds in Cluster.members are right only in
// their numbers.

// withReplacement adapts a service to Application.ReplaceDead, if that is set.
func (c *Cluster) withReplacement(s sim.Service) sim.Service {
	if c.app.ReplaceDead == 0 || !c.consensus() || c.app.Groups > 1 {
		return s
	}
	addSpare, check := c.Alone(c.addSpare), s.Check
	c.w.Go(func() { addSpare(sim.Fault{}, c.w.Machines[0]) })
	s.Faults["members"], s.Faults["recover"] = addSpare, func(sim.Fault, *sim.Machine) bool { return false }
	s.Watch = func(p *sim.Process, group uint64, durable machine.Durable) sim.Watcher {
		step := c.watch(p, group, durable)
		return func(in machine.Input, m machine.Machine, out *machine.Output) {
			step(in, m, out)
			if n, ok := m.(replog.ChangeableNode); ok && len(out.Records) > 0 {
				c.checkTolerance(p, n.Membership())
			}
		}
	}
	s.Grow = func() { c.addSpare(sim.Fault{}, nil) }
	s.Check = func() {
		c.w.Await("the operator has added a spare", func() bool { return !c.busy })
		c.checkReplacement()
		check()
	}
	return s
}

func (c *Cluster) addSpare(sim.Fault, *sim.Machine) bool {
	if len(c.members) >= maxMembers {
		return false
	}
	c.reach(append(slices.Clone(c.members), c.recruit(replicated.Learner)), func(ctx context.Context, e editor, all []replicated.Member) error {
		if err := e.Add(ctx, all[len(all)-1]); !errors.Is(err, replicated.ErrMembers) { // which means that it is a voter by now
			return err
		}
		return nil
	})
	return true
}

func voters(members []replicated.Member) []replicated.Member {
	return slices.DeleteFunc(slices.Clone(members), func(m replicated.Member) bool { return m.Kind != replicated.Voter })
}

// checkTolerance checks a membership that a node is about to store.
func (c *Cluster) checkTolerance(p *sim.Process, m replog.Membership) {
	if want := c.count(replicated.Voter); m.Index > 0 && len(voters(m.Members)) != want {
		c.w.Failf("fault tolerance never falls", "%s has the members %v, expected %d voters", p.Name, m.Members, want)
	}
}

// checkReplacement takes a voter down, and demands that a spare replaces it.
func (c *Cluster) checkReplacement() {
	if c.count(replicated.Voter) < 3 || c.count(replicated.Learner) == 0 {
		return
	}
	var members []replicated.Member
	await := func(done func() bool) {
		c.w.Eventually(func() error {
			if n := c.Node(c.leader()); n != nil {
				if members = n.Groups[0].Members(); done() {
					return nil
				}
			}
			return fmt.Errorf("a dead voter is not replaced: the members are %v", members)
		})
	}
	c.awaitReady(c.Replicas()...)
	await(func() bool { return true })
	dead := voters(members)[c.w.Rand().IntN(c.count(replicated.Voter))]
	m := c.w.Machines[dead.ID-1]
	release := m.Hold()
	m.Kill()
	await(func() bool { return !slices.Contains(members, dead) })
	release()
	c.awaitReady(dead.ID)
}

// expected reports whether members are those that the operator has asked for.
func (c *Cluster) expected(members []replicated.Member) bool {
	return slices.EqualFunc(members, c.members, func(a, b replicated.Member) bool {
		return a == b || (c.app.ReplaceDead > 0 || c.app.Placed != nil) && a.ID == b.ID && a.Address == b.Address
	})
}
