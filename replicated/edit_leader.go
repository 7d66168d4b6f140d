package replicated

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// leadFor executes an edit that another node has sent.
func (n *Node) leadFor(from machine.NodeID, e edit) {
	if n.join() || (named{n}).joinLeaving() {
		n.rt.Go(func() {
			defer n.background.Done(n.rt)
			n.group.Tell(from, answer{e.id, n.lead(context.Background(), e)})
		})
	}
}

// lead makes one attempt at an edit on the leader. Edits run one at a time,
// each for at most an election timeout, so an edit that waits for a node does
// not block the others.
func (n *Node) lead(ctx context.Context, e edit) rsm.Outcome {
	again := rsm.Outcome{Kind: rsm.NotApplied}
	waiting, cancel := n.rt.WithTimeout(ctx, (patience-1)*n.config.ElectionTimeout)
	defer cancel()
	if err := n.findWitnesses(waiting, e.members); err != nil {
		return refusal(err)
	}
	select {
	case sched.Slot(n.rt, n.editing) <- struct{}{}:
		defer func() { <-sched.Wait(n.rt, n.editing) }()
	case <-sched.Wait(n.rt, waiting.Done()):
		return again
	}
	ctx, cancel = n.rt.WithTimeout(ctx, n.config.ElectionTimeout)
	defer cancel()
	// A deposed leader would use stale members.
	if _, err := n.readIndex(ctx); err != nil {
		return again
	}
	result, planned := make(chan answered, 1), make(chan rsm.Outcome, 1)
	id := n.calls.add(call{result: result})
	defer n.calls.take(id)
	underWay := make(chan []Member, 1)
	n.group.Decide(id, func(m machine.Machine) machine.Op {
		op, o := n.plan(m.(replog.Node), e)
		if op == nil && o.Kind == rsm.Unknown {
			underWay <- catchingUpTo(m)
		}
		planned <- o
		return op
	})
	n.rt.Reach(markEditing)
	var o rsm.Outcome
	for o.Kind == rsm.Unknown {
		select {
		case o = <-sched.Case(n.rt, planned):
			if len(underWay) > 0 {
				return n.awaitGoal(ctx, <-sched.Wait(n.rt, underWay), o)
			}
		case r := <-sched.Case(n.rt, result):
			if len(planned) > 0 {
				o = <-sched.Wait(n.rt, planned)
			}
			switch {
			case r.err != nil:
				return refusal(r.err)
			case r.answer.Outcome == replog.Done && e.verb != transferLead && o.Result != correcting: // the next attempt confirms these
				return rsm.Outcome{Kind: rsm.Applied}
			}
			return o
		case <-sched.Case(n.rt, ctx.Done()):
			return o
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return o
		}
	}
	return o
}

// awaitGoal waits for a change that an earlier attempt has begun. It returns
// pending unless the change completes in time.
func (n *Node) awaitGoal(ctx context.Context, goal []Member, pending rsm.Outcome) rsm.Outcome {
	v := n.view.Load()
	for ; v.Changing; v = n.view.Load() {
		select {
		case <-sched.Case(n.rt, v.changed):
		case <-sched.Case(n.rt, ctx.Done()):
			return pending
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return pending
		}
	}
	if !slices.Equal(v.Members, goal) {
		return pending
	}
	return rsm.Outcome{Kind: rsm.Applied}
}

// findWitnesses checks that the new witnesses among members are running. A
// witness cannot wait as a learner, so an unreachable one would block later
// edits.
func (n *Node) findWitnesses(ctx context.Context, members []Member) error {
	for _, m := range members {
		_, known := replog.Find(n.view.Load().Members, m.ID)
		if known || m.Kind != Witness {
			continue
		}
		if err := checkAddress(m); err != nil {
			return err
		}
		s, err := FetchStatus(ctx, m.Address, ClientConfig{Cluster: n.config.Cluster, TLS: n.config.TLS, Group: n.number, Network: n.config.Network})
		if err != nil {
			return err
		}
		if s.ID != m.ID {
			return cannot("found node %d at %s, expected node %d", s.ID, m.Address, m.ID)
		}
	}
	return nil
}

// refusal is the outcome of an edit that is not begun.
func refusal(why error) rsm.Outcome {
	if errors.Is(why, ErrMembers) {
		return rsm.Outcome{Kind: rsm.Malformed, Result: why.Error()}
	}
	return rsm.Outcome{Kind: rsm.NotApplied, Result: why.Error()}
}

// plan returns either the outcome of an edit, or the request that executes it
// and the outcome Unknown. A change that is already under way needs no request. plan
// runs in the group's goroutine.
func (n *Node) plan(m replog.Node, e edit) (machine.Op, rsm.Outcome) {
	application{n}.Stepped(m)
	v := n.view.Load()
	before := n.located(v.Members)
	switch {
	case v.leader != n.config.ID || v.Removed:
		return nil, rsm.Outcome{Kind: rsm.NotApplied}
	case e.verb == listMembers:
		return nil, rsm.Outcome{Kind: rsm.Applied, Result: string(replog.AppendMembers(nil, before))}
	case e.version != v.version:
		return nil, rsm.Outcome{Kind: rsm.NotApplied, Seq: v.version}
	case e.yields && v.Changing:
		return nil, refusal(replog.ErrChanging)
	case e.verb == transferLead:
		return n.planTransfer(before, e.members[0].ID)
	}
	log, ok := n.log.(replog.Changeable)
	if !ok {
		return nil, refusal(cannot("%v", errFixed))
	}
	after, err := e.applyTo(before)
	if err == nil {
		err = n.checkGrowth(before, after)
	}
	if err != nil {
		return nil, refusal(err)
	}
	// A change may end the term, and the caller then retries. The retry must
	// not start another change, or this could repeat forever.
	if !v.Changing && slices.Equal(before, after) {
		return nil, rsm.Outcome{Kind: rsm.Applied}
	}
	if corrected := correctAddresses(before, after); corrected != nil {
		return log.Change(corrected), rsm.Outcome{Result: correcting}
	}
	// The log waits for new voters to catch up, but not for existing ones. If
	// too few of those are reachable, the change would stop the cluster.
	voters := slices.DeleteFunc(slices.Clone(after), func(m Member) bool { return m.Kind == Learner })
	away := n.unreachable(voters...)
	if 2*len(away) >= len(voters) {
		return nil, refusal(fmt.Errorf("the new members would have no majority: %s", strings.Join(away, "; ")))
	}
	waits := rsm.Outcome{Result: strings.Join(append([]string{"the change waits for nodes to catch up"}, away...), "; ")}
	// A repeated change would discard the progress of the new nodes, and move the
	// index that they must reach. Over a slow link they might never catch up.
	if slices.Equal(catchingUpTo(m), after) {
		return nil, waits
	}
	return log.Change(after), waits
}

// correcting is the result of an attempt that only corrects addresses.
const correcting = "the addresses of learners are being corrected"

// correctAddresses returns before with the new addresses of the learners that
// become voters, or nil if there are none. That is a change of its own, because
// a log dials a learner at its old address until it has caught up.
func correctAddresses(before, after []Member) []Member {
	corrected := slices.Clone(before)
	for i, old := range before {
		if m, _ := replog.Find(after, old.ID); old.Kind == Learner && m.ID != 0 && m.Kind == Voter {
			corrected[i].Address = m.Address
		}
	}
	if slices.Equal(before, corrected) {
		return nil
	}
	return corrected
}

func (n *Node) planTransfer(members []Member, id machine.NodeID) (machine.Op, rsm.Outcome) {
	to, known := replog.Find(members, id)
	switch away := n.unreachable(to); {
	case !known:
		return nil, refusal(cannot("node %d is not a member", id))
	case to.Kind != Voter:
		return nil, refusal(cannot("node %d is a %v, expected a voter", id, to.Kind))
	case id == n.config.ID:
		return nil, rsm.Outcome{Kind: rsm.Applied}
	case len(away) > 0: // the attempt would keep commands waiting
		return nil, refusal(errors.New(away[0]))
	}
	return n.log.TransferLeadership(id), rsm.Outcome{Result: fmt.Sprintf("node %d has not become the leader", id)}
}

// unreachable describes each of the members that this node fails to connect to.
func (n *Node) unreachable(members ...Member) (why []string) {
	for _, p := range peerStatus(n.host.Peers()) {
		if _, ok := replog.Find(members, p.ID); ok && !p.Connected {
			why = append(why, p.lack())
		}
	}
	return why
}
