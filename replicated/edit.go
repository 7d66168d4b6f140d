package replicated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/tenet-go/tenet/internal/sched"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// edit asks the leader to do something about the members. The leader works out
// the new members from those that it has, so edits do not undo each other.
//
// The answer is an rsm.Outcome. Applied means done, and Malformed that it cannot
// be done. After NotApplied and Unknown, it is asked again. Result says why it is
// not done, and Seq is the version of the leader's members, or 0.
type edit struct {
	id   machine.RequestID
	verb verb
	// version must be that of the leader's members. So an attempt that was delayed
	// has no effect after its caller has gone on to other changes.
	version uint64
	// members are all of them for setMembers, none for listMembers, or else one.
	members []Member
}

type verb uint8

const (
	listMembers verb = iota
	setMembers
	addMember
	removeMember
	promoteMember
	transferLead
)

func (e edit) String() string {
	text := [...]string{"list the members", "change the members", "add", "remove", "promote", "hand the lead to"}[e.verb]
	if e.verb <= setMembers {
		return text
	}
	return fmt.Sprintf("%s node %d", text, e.members[0].ID)
}

// impossible says why an edit cannot be done. It is an ErrMembers.
type impossible string

func (i impossible) Error() string { return string(i) }
func (impossible) Unwrap() error   { return ErrMembers }

func cannot(format string, args ...any) error { return impossible(fmt.Sprintf(format, args...)) }

// applyTo returns the members after an edit that changes them.
func (e edit) applyTo(before []Member) ([]Member, error) {
	after := slices.Clone(e.members)
	if e.verb != setMembers {
		m := e.members[0]
		old, known := replog.Find(before, m.ID)
		after = slices.DeleteFunc(slices.Clone(before), func(o Member) bool { return o.ID == m.ID })
		switch {
		case e.verb == removeMember:
		case e.verb == promoteMember && !known:
			return nil, cannot("node %d is not a member", m.ID)
		case e.verb == promoteMember:
			after = append(after, Member{ID: m.ID, Kind: Voter})
		case !known && m.Kind == Voter:
			after = append(after, Member{ID: m.ID, Kind: Learner, Address: m.Address})
		case !known:
			after = append(after, m)
		case old.Kind == Learner && m.Kind != Witness && m.Address != "": // its address may have been mistyped
			after = append(after, Member{ID: m.ID, Kind: Learner, Address: m.Address})
		case old.Address == m.Address && old.Kind == m.Kind:
			after = append(after, old)
		default:
			return nil, cannot("there is a %v already, expected a new number", old)
		}
	}
	for i, m := range after {
		old, _ := replog.Find(before, m.ID)
		after[i].Address = cmp.Or(m.Address, old.Address)
		if err := checkAddress(m); err != nil && (old.ID == 0 || after[i].Address != old.Address) {
			return nil, err
		}
	}
	slices.SortFunc(after, func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	return after, replog.CheckChange(before, after)
}

func checkAddress(m Member) error {
	if _, _, err := net.SplitHostPort(m.Address); err != nil {
		return cannot("the address of node %d is %q, expected host:port", m.ID, m.Address)
	}
	return nil
}

// editor makes one attempt at an edit. Its error says why no further attempt
// makes sense.
type editor func(context.Context, edit) (rsm.Outcome, error)

// do makes attempts until an edit is done, and returns the leader's result.
// effect is its error if no attempt has had an effect.
func (attempt editor) do(ctx context.Context, e edit, effect error) (string, error) {
	why := "no leader has answered"
	for {
		o, err := attempt(ctx, e)
		switch {
		case o.Kind == rsm.Applied:
			return o.Result, nil
		case o.Kind == rsm.Malformed:
			return "", fmt.Errorf("replicated: %v: %w", e, impossible(o.Result))
		case o.Kind != rsm.NotApplied && e.version != 0:
			effect = ErrUnknown
		}
		e.version, why = cmp.Or(o.Seq, e.version), cmp.Or(o.Result, why)
		if err != nil {
			return "", fmt.Errorf("replicated: %v: %s: %w: %w", e, why, effect, err)
		}
	}
}

func (attempt editor) one(ctx context.Context, v verb, m Member) error {
	_, err := attempt.do(ctx, edit{verb: v, members: []Member{m}}, ErrNotApplied)
	return err
}

func (attempt editor) change(ctx context.Context, members []Member) error {
	if len(members) > replog.MostMembers {
		return fmt.Errorf("replicated: change the members: %w", replog.CheckMembers(members))
	}
	_, err := attempt.do(ctx, edit{verb: setMembers, members: slices.Clone(members)}, ErrNotApplied)
	return err
}

// add takes two steps for a voter. So if the node is removed while it catches up,
// no further attempt adds it again.
func (attempt editor) add(ctx context.Context, m Member) error {
	if err := attempt.one(ctx, addMember, m); err != nil || m.Kind != Voter {
		return err
	}
	_, err := attempt.do(ctx, edit{verb: promoteMember, members: []Member{m}}, ErrUnknown)
	return err
}

// attempt brings an edit to a node, which brings it to the leader.
func (c *Client) attempt(ctx context.Context, e edit) (rsm.Outcome, error) {
	return c.ask(ctx, func(id machine.RequestID) machine.Data {
		e.id = id
		return e
	})
}

// attempt brings an edit to the leader, and returns the answer.
func (n *Node) attempt(ctx context.Context, e edit) (rsm.Outcome, error) {
	v, err := n.awaitLeader(ctx)
	if errors.Is(err, ErrRemoved) && e.version != 0 {
		v, err = n.guessLeader(), n.Err()
	}
	if err := cmp.Or(err, ctx.Err()); err != nil {
		return rsm.Outcome{Kind: rsm.NotApplied}, err
	}
	if v.leader == n.config.ID {
		o := n.lead(ctx, e)
		if o.Kind == rsm.NotApplied || o.Kind == rsm.Unknown {
			err = n.pause(ctx, v)
		}
		return o, err
	}
	outcome := make(chan rsm.Outcome, 1)
	e.id = n.calls.add(call{outcome: outcome})
	defer n.calls.take(e.id)
	n.group.Tell(v.leader, e)
	return n.awaitEdit(ctx, v, outcome)
}

// awaitEdit waits for the answer of the leader of a view. The outcome is Unknown if
// another node leads, or the answer takes too long.
//
// It waits on while no node leads: a change may end the term, and the same node then
// leads again and answers. To ask again would be another change while another edit
// waits, and so on without end. A node that was removed asks again soon, because it
// stops after an election timeout.
func (n *Node) awaitEdit(ctx context.Context, v *view, outcome <-chan rsm.Outcome) (_ rsm.Outcome, err error) {
	late := n.rt.NewTimer(patience * n.config.ElectionTimeout)
	defer late.Stop()
	for asked := v.leader; v.leader == asked || v.leader == 0 || v.Removed; v = n.view.Load() {
		if v.Removed {
			late.Reset(n.config.ElectionTimeout / 4)
		}
		n.wake(v)
		select {
		case o := <-sched.Case(n.rt, outcome):
			if o.Kind == rsm.NotApplied {
				err = n.pause(ctx, v)
			}
			return o, err
		case <-sched.Case(n.rt, v.changed):
		case <-sched.Case(n.rt, late.C):
			return rsm.Outcome{}, nil
		case <-sched.Case(n.rt, ctx.Done()):
			return rsm.Outcome{}, ctx.Err()
		case <-sched.Wait(n.rt, n.group.Stopped()):
			return rsm.Outcome{}, n.Err()
		}
	}
	return rsm.Outcome{}, nil
}

// guessLeader returns a view in which any member leads. A node that was removed
// hears from no leader, but still needs the outcome of the edit that removed it.
func (n *Node) guessLeader() *view {
	v := *n.view.Load()
	if len(v.Members) > 0 {
		v.leader = v.Members[n.rt.Rand().IntN(len(v.Members))].ID
	}
	return &v
}
