package membership

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/message"
	"github.com/tenet-go/tenet/replicated/internal/peers"
	"github.com/tenet-go/tenet/replicated/internal/view"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// The results of attempts that only prepare a change.
const (
	correctingAddresses = "the addresses of learners are being corrected"
	addingLearners      = "the new voters are being added as learners"
)

// waitsForNodes begins the result of an attempt that has waited for other nodes.
const waitsForNodes = "the change waits for nodes to catch up"

var (
	// learnersBehind is the plan for an edit that promotes a learner that is not eligible.
	learnersBehind = rsm.Outcome{Kind: rsm.Unknown, Result: "the change waits for learners to apply the log"}
	// learnersEligible ends the wait for them. The next attempt makes the change.
	learnersEligible = rsm.Outcome{Kind: rsm.Unknown, Result: "the learners have applied the log, and are being promoted"}
)

// request is an edit at the leader.
type request struct {
	message.Edit
	// yields means that the edit must not replace a change in progress.
	yields bool
	// resumes is set if the leader repeats the edit for a caller that has left.
	resumes *waitingEdit
	// resigns is the same for an edit that has waited for the leader's work.
	resigns *request
}

// changesMembers reports whether the edit is meant to.
func (r request) changesMembers() bool {
	return r.Verb != message.ListMembers && r.Verb != message.TransferLeadership
}

// planner decides about one edit. It has no side effects.
type planner struct {
	log   replog.Protocol
	peers peers.Host
	view  *view.View
	// catchingUp is the result of ExecutorConfig.CatchingUpTo.
	catchingUp []replog.Member
	// waiting is the result of Executor.Waiting.
	waiting bool
	// standingOf returns the standing of a learner.
	standingOf func(machine.NodeID) standing
	// check returns why the log would refuse a request.
	check func(machine.Op) error
}

// plan returns either the outcome of an edit, or the request that executes it and the
// outcome Unknown. A change that is already in progress needs no request.
func (p planner) plan(r request) (machine.Op, rsm.Outcome) {
	v := p.view
	before := peers.Locate(p.peers, v.Members)
	switch {
	case !v.Leads() || v.Removed:
		return nil, notApplied
	case r.Verb == message.ListMembers:
		return nil, rsm.Outcome{Kind: rsm.Applied, Result: string(replog.AppendMembers(nil, before))}
	case r.Version != v.Version:
		return nil, rsm.Outcome{Kind: rsm.NotApplied, Seq: v.Version}
	case r.yields && (v.Changing || p.waiting):
		return nil, Refusal(replog.ErrChanging)
	case r.Verb == message.TransferLeadership:
		return p.planTransfer(before, r.Members[0].ID)
	}
	return p.planChange(before, r.Edit)
}

func (p planner) planChange(before []replog.Member, e message.Edit) (machine.Op, rsm.Outcome) {
	log, changeable := p.log.(replog.Changeable)
	if !changeable {
		return nil, Refusal(Invalidf("%v", ErrFixed))
	}
	after, err := Apply(e, before)
	if err != nil {
		return nil, Refusal(err)
	}
	// A change may end the term, and the caller then retries. The retry must
	// not start another change, or this could repeat forever.
	if !p.view.Changing && slices.Equal(before, after) {
		return nil, applied
	}
	// An invalid edit must have no effect, so it is refused before any preparation.
	if err := p.check(log.Change(after)); errors.Is(err, replog.ErrMembers) {
		return nil, Refusal(err)
	}
	// This precedes the check of the connections, which a mistyped address fails.
	if corrected := correctAddresses(before, after); corrected != nil {
		return log.Change(corrected), rsm.Outcome{Kind: rsm.Unknown, Result: correctingAddresses}
	}

	// This precedes it too: a learner that has failed is often down, but its reason says more.
	promoted := p.promoted(before, after)
	if p.hasStanding(promoted, failed, failedEarlier) {
		return nil, learnersBehind
	}

	// The log waits for new voters to catch up, but not for existing ones. If
	// too few of those are reachable, the change would stop the cluster.
	voters := slices.DeleteFunc(slices.Clone(after), func(m replog.Member) bool {
		return m.Kind == replog.Learner
	})
	unreachable := peers.Unreachable(p.peers, voters...)
	if 2*len(unreachable) >= len(voters) {
		err := fmt.Errorf("the new members would have no majority: %s", strings.Join(unreachable, "; "))
		return nil, Refusal(err)
	}

	reasons := append([]string{waitsForNodes}, unreachable...)
	waiting := rsm.Outcome{Kind: rsm.Unknown, Result: strings.Join(reasons, "; ")}
	// A repeated change would discard the progress of the new nodes, and move the
	// index that they must reach. Over a slow link they might never catch up.
	if slices.Equal(p.catchingUp, after) {
		return nil, waiting
	}
	if extended := withNewVotersAsLearners(before, after); extended != nil {
		return log.Change(extended), rsm.Outcome{Kind: rsm.Unknown, Result: addingLearners}
	}
	if p.hasStanding(promoted, behind, failed, failedEarlier) {
		return nil, learnersBehind
	}
	return log.Change(after), waiting
}

// deposes reports whether the request that plan has made for an edit ends this node's leadership.
func (p planner) deposes(r request, planned rsm.Outcome) bool {
	if r.Verb == message.TransferLeadership {
		return true
	}
	if planned.Result == correctingAddresses || planned.Result == addingLearners {
		return false
	}
	after, _ := Apply(r.Edit, peers.Locate(p.peers, p.view.Members)) // plan has checked it
	self, stays := replog.Find(after, p.view.Self)
	return !stays || self.Kind != replog.Voter
}

// promoted returns the learners that become voters. That leaves out a leader that takes
// back its own demotion.
func (p planner) promoted(before, after []replog.Member) []machine.NodeID {
	var ids []machine.NodeID
	for _, m := range after {
		if m.Kind == replog.Voter && m.ID != p.view.Self && isLearner(before, m.ID) {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// promotedBy returns the learners that a valid edit makes voters.
func (p planner) promotedBy(e message.Edit) []machine.NodeID {
	before := peers.Locate(p.peers, p.view.Members)
	after, _ := Apply(e, before) // plan has checked it
	return p.promoted(before, after)
}

// hasStanding reports whether one of the learners has one of the standings.
func (p planner) hasStanding(learners []machine.NodeID, standings ...standing) bool {
	return slices.ContainsFunc(learners, func(id machine.NodeID) bool {
		return slices.Contains(standings, p.standingOf(id))
	})
}

// withNewVotersAsLearners returns before with the voters that only after has, as learners,
// or nil if there are none. That is a change of its own, because the log would promote
// them as soon as they have stored the entries.
func withNewVotersAsLearners(before, after []replog.Member) []replog.Member {
	extended := slices.Clone(before)
	for _, m := range after {
		if _, known := replog.Find(before, m.ID); !known && m.Kind == replog.Voter {
			m.Kind = replog.Learner
			extended = append(extended, m)
		}
	}
	if len(extended) == len(before) {
		return nil
	}
	slices.SortFunc(extended, byID)
	return extended
}

// correctAddresses returns before with the new addresses of the learners that
// become voters, or nil if there are none. That is a change of its own, because
// a log dials a learner at its old address until it has caught up.
func correctAddresses(before, after []replog.Member) []replog.Member {
	corrected := slices.Clone(before)
	for i, old := range before {
		m, stays := replog.Find(after, old.ID)
		if stays && old.Kind == replog.Learner && m.Kind == replog.Voter {
			corrected[i].Address = m.Address
		}
	}
	if slices.Equal(before, corrected) {
		return nil
	}
	return corrected
}

func (p planner) planTransfer(members []replog.Member, id machine.NodeID) (machine.Op, rsm.Outcome) {
	to, known := replog.Find(members, id)
	unreachable := peers.Unreachable(p.peers, to)
	switch {
	case !known:
		return nil, Refusal(Invalidf("node %d is not a member", id))
	case to.Kind != replog.Voter:
		return nil, Refusal(Invalidf("node %d is a %v, expected a voter", id, to.Kind))
	case id == p.view.Self:
		return nil, applied
	case len(unreachable) > 0: // the attempt would keep commands waiting
		return nil, Refusal(errors.New(unreachable[0]))
	}
	waiting := rsm.Outcome{Kind: rsm.Unknown, Result: fmt.Sprintf("node %d has not become the leader", id)}
	return p.log.TransferLeadership(id), waiting
}
