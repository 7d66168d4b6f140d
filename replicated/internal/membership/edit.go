// Package membership changes the members of a group, and transfers leadership on
// request.
//
// A change is a message.Edit. An [Editor] retries it for a node or a client. On a
// node, a [Forwarder] takes each attempt to the leader, whose [Executor] applies it
// to the current members and submits the result to the log. If the result has a new
// voter, the Executor first adds that node as a learner, and waits until the node
// confirms that it has applied the log.
package membership

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// ErrFixed is the reason why a log that is not replog.Changeable rejects an edit.
var ErrFixed = errors.New("this log does not support membership changes")

// ErrCannotApply is replicated.ErrCannotApply.
var ErrCannotApply = errors.New("a learner cannot apply the log")

var (
	applied    = rsm.Outcome{Kind: rsm.Applied}
	notApplied = rsm.Outcome{Kind: rsm.NotApplied}
	unknown    = rsm.Outcome{Kind: rsm.Unknown}
)

// invalidError is the reason why an edit is invalid. It matches replog.ErrMembers,
// without adding to the text.
type invalidError string

func (e invalidError) Error() string { return string(e) }
func (invalidError) Unwrap() error   { return replog.ErrMembers }

// cannotApplyError is why a learner is not promoted. It matches ErrCannotApply, without
// adding to the text.
type cannotApplyError string

func (e cannotApplyError) Error() string { return string(e) }
func (cannotApplyError) Unwrap() error   { return ErrCannotApply }

// cannotApply returns the outcome of an edit that a learner's failure has ended. It is
// not Malformed, which would tell the caller that nothing has changed.
func cannotApply(reason string) rsm.Outcome {
	return rsm.Outcome{Kind: rsm.Unknown, Cached: true, Result: reason}
}

func isCannotApply(o rsm.Outcome) bool { return o.Kind == rsm.Unknown && o.Cached }

// Invalidf returns the error for an edit that must not be retried.
func Invalidf(format string, args ...any) error { return invalidError(fmt.Sprintf(format, args...)) }

// Refusal returns the outcome of an edit that is not begun.
func Refusal(reason error) rsm.Outcome {
	if errors.Is(reason, replog.ErrMembers) {
		return rsm.Outcome{Kind: rsm.Malformed, Result: reason.Error()}
	}
	return rsm.Outcome{Kind: rsm.NotApplied, Result: reason.Error()}
}

// Apply returns the members after an edit that changes them. It modifies neither
// argument.
func Apply(e message.Edit, before []replog.Member) ([]replog.Member, error) {
	after, err := editedList(e, before)
	if err != nil {
		return nil, err
	}
	for i, m := range after {
		old, known := replog.Find(before, m.ID)
		// A member without an address keeps its own.
		after[i].Address = cmp.Or(m.Address, old.Address)
		if known && after[i].Address == old.Address {
			continue // only a new address is checked
		}
		if err := checkAddress(m); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(after, byID)
	return after, replog.CheckChange(before, after)
}

// Reshapes reports whether an edit adds a member, removes a voter, or changes a member's kind.
func Reshapes(e message.Edit, before []replog.Member) bool {
	if e.Verb == message.ListMembers || e.Verb == message.TransferLeadership {
		return false
	}
	after, err := editedList(e, before)
	if err != nil {
		return false // it fails anyway, with a better reason
	}
	isNew := func(m replog.Member) bool {
		old, known := replog.Find(before, m.ID)
		return !known || old.Kind != m.Kind
	}
	isLostVoter := func(m replog.Member) bool {
		_, stays := replog.Find(after, m.ID)
		return m.Kind == replog.Voter && !stays
	}
	return slices.ContainsFunc(after, isNew) || slices.ContainsFunc(before, isLostVoter)
}

// editedList returns the members after an edit, unsorted and unchecked.
func editedList(e message.Edit, before []replog.Member) ([]replog.Member, error) {
	if e.Verb == message.SetMembers {
		return slices.Clone(e.Members), nil
	}
	m := e.Members[0]
	others := slices.DeleteFunc(slices.Clone(before), func(o replog.Member) bool { return o.ID == m.ID })
	if e.Verb == message.RemoveMember {
		return others, nil
	}

	old, known := replog.Find(before, m.ID)
	if e.Verb == message.PromoteMember {
		if !known {
			return nil, Invalidf("node %d is not a member", m.ID)
		}
		return append(others, replog.Member{ID: m.ID, Kind: replog.Voter}), nil
	}

	asLearner := replog.Member{ID: m.ID, Kind: replog.Learner, Address: m.Address}
	switch {
	case !known && m.Kind == replog.Voter:
		return append(others, asLearner), nil // a second edit promotes it
	case !known:
		return append(others, m), nil
	case old.Kind == replog.Learner && m.Kind != replog.Witness && m.Address != "":
		return append(others, asLearner), nil // its address may have been mistyped
	case old.Address == m.Address && old.Kind == m.Kind:
		return append(others, old), nil // the edit is a repetition
	}
	return nil, Invalidf("%v already exists, expected an unused node ID", old)
}

func checkAddress(m replog.Member) error {
	if _, _, err := net.SplitHostPort(m.Address); err != nil {
		return Invalidf("the address of node %d is %q, expected host:port", m.ID, m.Address)
	}
	return nil
}

func byID(a, b replog.Member) int { return cmp.Compare(a.ID, b.ID) }
