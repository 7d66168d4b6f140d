package membership

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Editor makes one attempt at an edit. An error means that the caller must not
// retry. Its methods repeat attempts until an edit is done, and behave like those of
// replicated.Node with the same names.
type Editor func(context.Context, message.Edit) (rsm.Outcome, error)

// Members returns the leader's members.
func (attempt Editor) Members(ctx context.Context) ([]replog.Member, error) {
	list, err := attempt.retry(ctx, message.Edit{Verb: message.ListMembers}, rsm.ErrNotApplied)
	if err != nil {
		return nil, err
	}
	members, _, err := replog.CutMembers(list)
	return members, err
}

// Change replaces all members.
func (attempt Editor) Change(ctx context.Context, members []replog.Member) error {
	members = slices.SortedStableFunc(slices.Values(members), byID)
	// The leader may be unable to decode a long list, and so to report its mistakes.
	if len(members) > replog.MostMembers {
		if err := replog.CheckMembers(members); err != nil {
			return fmt.Errorf("replicated: change the members: %w", err)
		}
	}
	e := message.Edit{Verb: message.SetMembers, Members: members}
	_, err := attempt.retry(ctx, e, rsm.ErrNotApplied)
	return err
}

// Add adds a member. A voter takes two edits, so that a retry cannot add it again if
// it is removed while catching up.
func (attempt Editor) Add(ctx context.Context, m replog.Member) error {
	if err := attempt.editOne(ctx, message.AddMember, m); err != nil {
		return err
	}
	if m.Kind != replog.Voter {
		return nil
	}
	// The first edit has taken effect, so no failure of the second is ErrNotApplied.
	e := message.Edit{Verb: message.PromoteMember, Members: []replog.Member{m}}
	// Version 0 would begin another call, and the leader would take a failure since the
	// first edit for an old one. That edit has outdated version 1.
	e.Version = 1
	_, err := attempt.retry(ctx, e, rsm.ErrUnknown)
	return err
}

// Remove removes a member.
func (attempt Editor) Remove(ctx context.Context, id machine.NodeID) error {
	return attempt.editOne(ctx, message.RemoveMember, replog.Member{ID: id})
}

// Promote makes a learner a voter.
func (attempt Editor) Promote(ctx context.Context, id machine.NodeID) error {
	return attempt.editOne(ctx, message.PromoteMember, replog.Member{ID: id})
}

// Transfer transfers leadership.
func (attempt Editor) Transfer(ctx context.Context, to machine.NodeID) error {
	return attempt.editOne(ctx, message.TransferLeadership, replog.Member{ID: to})
}

// Demote makes a voter a learner.
func (attempt Editor) Demote(ctx context.Context, id machine.NodeID) error {
	return attempt.rewriteOne(ctx, id, func(m *replog.Member) error {
		m.Kind = replog.Learner // the leader refuses that for a witness
		return nil
	})
}

// SetAddress changes the address of a member.
func (attempt Editor) SetAddress(ctx context.Context, id machine.NodeID, address string) error {
	return attempt.rewriteOne(ctx, id, func(m *replog.Member) error {
		m.Address = address
		return checkAddress(*m)
	})
}

// Rewrite applies a function to the members. It uses SetMembers. Each attempt lists
// the members after it has learned their version, so the leader rejects it if another
// change has completed since.
func (attempt Editor) Rewrite(ctx context.Context, change func([]replog.Member) ([]replog.Member, error)) error {
	listAndSet := Editor(func(ctx context.Context, e message.Edit) (rsm.Outcome, error) {
		listed, err := attempt(ctx, message.Edit{Verb: message.ListMembers})
		if listed.Kind != rsm.Applied {
			return notApplied, err
		}
		before, _, err := replog.CutMembers(listed.Result)
		if err != nil {
			return Refusal(err), nil
		}
		e.Members, err = change(before)
		if err != nil {
			return Refusal(err), nil
		}
		return attempt(ctx, e)
	})
	_, err := listAndSet.retry(ctx, message.Edit{Verb: message.SetMembers}, rsm.ErrNotApplied)
	return err
}

func (attempt Editor) rewriteOne(
	ctx context.Context, id machine.NodeID, change func(*replog.Member) error,
) error {
	return attempt.Rewrite(ctx, func(members []replog.Member) ([]replog.Member, error) {
		i := slices.IndexFunc(members, func(m replog.Member) bool { return m.ID == id })
		if i < 0 {
			return nil, Invalidf("node %d is not a member", id)
		}
		return members, change(&members[i])
	})
}

func (attempt Editor) editOne(ctx context.Context, verb message.Verb, m replog.Member) error {
	e := message.Edit{Verb: verb, Members: []replog.Member{m}}
	_, err := attempt.retry(ctx, e, rsm.ErrNotApplied)
	return err
}

// retry repeats an edit until it is done, and returns the leader's result. effect is
// the error to return if no attempt may have taken effect.
func (attempt Editor) retry(ctx context.Context, e message.Edit, effect error) (string, error) {
	reason := "no leader has responded"
	workAttempts := 0
	for {
		o, err := attempt(ctx, e)
		if o.Kind == rsm.Applied {
			return o.Result, nil
		}
		if o.Kind == rsm.Malformed {
			return "", fmt.Errorf("replicated: %v: %w", e, invalidError(o.Result))
		}
		if isCannotApply(o) {
			return "", fmt.Errorf("replicated: %v: %w: %w", e, cannotApplyError(o.Result), rsm.ErrUnknown)
		}
		// No leader has version 0, so an attempt without a version changes nothing. It
		// only learns the version.
		if o.Kind != rsm.NotApplied && e.Version != 0 {
			effect = rsm.ErrUnknown
		}
		e.Version = cmp.Or(o.Seq, e.Version)
		reason = cmp.Or(o.Result, reason)
		if err != nil {
			return "", fmt.Errorf("replicated: %v: %s: %w: %w", e, reason, effect, err)
		}
		if o.Result == workRuns.Result {
			workAttempts++
		}
		if workAttempts == maxWorkAttempts {
			return "", fmt.Errorf("replicated: %v: %s, and then makes the change: %w", e, reason, rsm.ErrUnknown)
		}
	}
}
