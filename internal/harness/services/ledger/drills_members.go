package ledger

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

func (r *planned) isVoter(at, id machine.NodeID) bool {
	return slices.ContainsFunc(voters(r.Client(at)), func(m replicated.Member) bool { return m.ID == id })
}

func (r *planned) setMembers(at machine.NodeID, all []replicated.Member) {
	r.insist(at, func(ctx context.Context, c *service.Client) error { return callerOf(c, 0).Change(ctx, all...) })
}

// demote calls Demote. Half of the callers give up at any time, or as soon as a node
// has the new members.
func (r *planned) demote(ctx context.Context, c *service.Client, id machine.NodeID) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if r.oneIn(2) {
		c.Go(func() {
			for at := r.anyMember(); ctx.Err() == nil && r.isVoter(at, id) && !r.oneIn(32); {
				c.Sleep(r.Duration("latency") + r.Duration("sync"))
			}
			cancel()
		})
	}
	return r.checkEditError("Demote", callerOf(c, 0).Demote(ctx, id))
}

// drillEdits demotes two voters at once. Neither edit may undo the other, and one
// that is reported as not applied must have no effect.
func (r *planned) drillEdits() {
	leader, followers, _ := r.roles()
	before, v := members(r.Client(leader)), r.newVisitor(r.anyMember())
	defer v.leave()
	for range 3 {
		targets := []machine.NodeID{followers[0], pick(r.Rand(), []machine.NodeID{leader, followers[1]})}
		errs := make([]error, len(targets))
		r.Together(len(targets), func(i int) {
			c := pick(r.Rand(), []*service.Client{v.Client, r.Client(r.anyMember())})
			errs[i] = r.In(c, 10*r.Election(), func(ctx context.Context, c *service.Client) error { return r.demote(ctx, c, targets[i]) })
		})
		if errors.Join(errs...) != nil {
			r.Sleep(3 * r.Election()) // an attempt may still be in progress
		}
		now, _, _ := r.roles()
		for i, err := range errs {
			demoted, succeeded := !r.isVoter(now, targets[i]), err == nil
			if demoted != succeeded && !errors.Is(err, replicated.ErrUnknown) {
				r.Fail(service.Honest, reportsAreTrue, fmt.Sprintf("Demote of the nodes %v returns %v, but the members are %v", targets, errs, members(r.Client(now))))
			}
		}
		r.setMembers(now, before)
	}
}

// drillLearners has so many learners that each keeps in contact only with the leader,
// which then fails.
func (r *planned) drillLearners() {
	const voters, learners = 3, 5
	if len(r.ledgers) > 1 || len(r.Members()) > voters+learners {
		return
	}
	r.cluster.Grow(voters + learners - len(r.Members()))
	leader, _, _ := r.roles()
	before := members(r.Client(leader))
	after := slices.Clone(before)
	for rank, i := range r.Rand().Perm(len(after)) {
		after[i].Kind = replicated.Learner
		if rank < voters {
			after[i].Kind = replicated.Voter
		}
	}
	r.setMembers(leader, after)
	leader, _, others := r.roles()
	r.insist(others[0], func(ctx context.Context, c *service.Client) error { return r.verify(ctx, c, 0) })
	restart := r.takeDown(leader)
	r.machine(others[0]).Kill()
	for _, id := range others {
		r.insist(id, r.write)
	}
	restart()
	r.setMembers(leader, before)
}

const replacement = "only a dead voter is replaced, by a healthy spare"

// drillReplacement kills voters. Each must keep its vote for ReplaceDead, and for as
// long as no spare is healthy, and must then lose it.
func (r *planned) drillReplacement() {
	after := r.Duration("replace-dead")
	for range 2 {
		r.awaitHealth()
		r.Sleep(after + r.Election() + r.Jitter(r.Election()))
		leader, followers, spares := r.roles()
		if len(spares) == 0 {
			return
		}
		dead, keeps, heal := followers[0], after*9/10, func() {} // clocks drift
		if r.oneIn(2) {
			keeps, heal = after+3*r.Election(), r.stallSpares(spares, leader)
		}
		r.Logf("drill: node %d must stay a voter for %v", dead, keeps)
		restart := r.takeDown(dead)
		r.Sleep(keeps)
		if !r.isVoter(leader, dead) {
			r.Fail(service.SelfHealing, replacement, fmt.Sprintf("ReplaceDead is %v, and node %d must stay a voter for %v after its death, but the members are %v", after, dead, keeps, members(r.Client(leader))))
		}
		heal()
		r.w.Await("a spare replaces a dead voter", func() bool { return !r.isVoter(leader, dead) })
		restart()
	}
	r.awaitHealth()
}

// stallSpares leaves spares connected, but stuck in Apply.
func (r *planned) stallSpares(spares []machine.NodeID, leader machine.NodeID) (heal func()) {
	set := func(stuck bool) {
		for _, id := range spares {
			r.healthOf(id).stuck = stuck
		}
	}
	set(true)
	r.insist(leader, r.write)
	r.Sleep(2 * r.Election()) // a spare may lag by one timeout
	return func() { set(false) }
}
