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

// edit is a membership request to the leader. The leader applies it to its
// current members, so concurrent edits do not undo each other.
//
// The response is an rsm.Outcome. Applied means done, and Malformed means
// invalid. After NotApplied or Unknown, the caller retries. Result holds the
// reason for a failure, and Seq the leader's membership version, or 0.
type edit struct {
	id   machine.RequestID
	verb verb
	// version must equal the leader's membership version, so that a delayed
	// attempt cannot take effect after its caller has made other changes.
	version uint64
	// members has all members for setMembers, none for listMembers, and
	// otherwise one.
	members []Member
	// yields means that the edit must not replace a change in progress. Only the
	// leader's own edits set it, so it has no encoding.
	yields bool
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
	text := [...]string{"list the members", "change the members", "add", "remove", "promote", "transfer leadership to"}[e.verb]
	if e.verb <= setMembers {
		return text
	}
	return fmt.Sprintf("%s node %d", text, e.members[0].ID)
}

// impossible is the reason why an edit is invalid. It matches ErrMembers.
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
			return nil, cannot("%v already exists, expected an unused node ID", old)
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

// editor makes one attempt at an edit. An error means that the caller must not
// retry.
type editor func(context.Context, edit) (rsm.Outcome, error)

// do retries an edit until it is done, and returns the leader's result. effect
// is the error to return if no attempt may have taken effect.
func (attempt editor) do(ctx context.Context, e edit, effect error) (string, error) {
	why := "no leader has responded"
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

func (attempt editor) members(ctx context.Context) ([]Member, error) {
	list, err := attempt.do(ctx, edit{verb: listMembers}, ErrNotApplied)
	if err != nil {
		return nil, err
	}
	members, _, err := replog.CutMembers(list)
	return members, err
}

func (attempt editor) one(ctx context.Context, v verb, m Member) error {
	_, err := attempt.do(ctx, edit{verb: v, members: []Member{m}}, ErrNotApplied)
	return err
}

func (attempt editor) change(ctx context.Context, members []Member) error {
	members = slices.SortedStableFunc(slices.Values(members), func(a, b Member) int { return cmp.Compare(a.ID, b.ID) })
	if err := replog.CheckMembers(members); err != nil && len(members) > replog.MostMembers { // the leader may not decode them
		return fmt.Errorf("replicated: change the members: %w", err)
	}
	_, err := attempt.do(ctx, edit{verb: setMembers, members: members}, ErrNotApplied)
	return err
}

// add adds a voter in two steps, so that a retry cannot add it again if it is
// removed while catching up.
func (attempt editor) add(ctx context.Context, m Member) error {
	if err := attempt.one(ctx, addMember, m); err != nil || m.Kind != Voter {
		return err
	}
	_, err := attempt.do(ctx, edit{verb: promoteMember, members: []Member{m}}, ErrUnknown)
	return err
}

func (attempt editor) setAddress(ctx context.Context, id machine.NodeID, address string) error {
	return attempt.alter(ctx, id, func(m *Member) error {
		m.Address = address
		return checkAddress(*m)
	})
}

func (attempt editor) demote(ctx context.Context, id machine.NodeID) error {
	return attempt.alter(ctx, id, func(m *Member) error {
		m.Kind = Learner // the leader refuses that for a witness
		return nil
	})
}

// alter changes one member.
func (attempt editor) alter(ctx context.Context, id machine.NodeID, change func(*Member) error) error {
	return attempt.rewrite(ctx, func(members []Member) ([]Member, error) {
		i := slices.IndexFunc(members, func(m Member) bool { return m.ID == id })
		if i < 0 {
			return nil, cannot("node %d is not a member", id)
		}
		return members, change(&members[i])
	})
}

// rewrite applies a function to the members. It uses setMembers, which leaders of
// all releases understand. Each attempt lists the members after it has learned
// their version, so the leader rejects it if another change has completed since.
func (attempt editor) rewrite(ctx context.Context, change func([]Member) ([]Member, error)) error {
	_, err := editor(func(ctx context.Context, e edit) (rsm.Outcome, error) {
		o, err := attempt(ctx, edit{verb: listMembers})
		if o.Kind != rsm.Applied {
			return rsm.Outcome{Kind: rsm.NotApplied}, err
		}
		if e.members, _, err = replog.CutMembers(o.Result); err != nil {
			return refusal(err), nil
		}
		if e.members, err = change(e.members); err != nil {
			return refusal(err), nil
		}
		return attempt(ctx, e)
	}).do(ctx, edit{verb: setMembers}, ErrNotApplied)
	return err
}

// attempt sends an edit to a node, which forwards it to the leader.
func (c *Client) attempt(ctx context.Context, e edit) (rsm.Outcome, error) {
	return c.ask(ctx, func(id machine.RequestID) machine.Data {
		e.id = id
		return e
	})
}

// attempt sends an edit to the leader, and returns the response.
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

// awaitEdit waits for the response of v's leader. The outcome is Unknown if
// another node becomes leader, or on a timeout.
//
// It keeps waiting while there is no leader, because a change may end the term,
// and the same node is then reelected and responds. A retry would start another
// change while another edit waits, possibly forever. A removed node retries
// soon, because it stops after an election timeout.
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

// guessLeader returns a view with a random member as leader. A removed node
// gets no messages from the leader, but still needs the outcome of the edit
// that removed it.
func (n *Node) guessLeader() *view {
	v := *n.view.Load()
	if len(v.Members) > 0 {
		v.leader = v.Members[n.rt.Rand().IntN(len(v.Members))].ID
	}
	return &v
}
