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

// correctingAddresses is the result of an attempt that only corrects addresses.
const correctingAddresses = "the addresses of learners are being corrected"

// request is an edit at the leader.
type request struct {
	message.Edit
	// yields means that the edit must not replace a change in progress.
	yields bool
}

// planner decides about one edit. It has no side effects.
type planner struct {
	log   replog.Protocol
	peers peers.Host
	view  *view.View
	// catchingUp is the result of ExecutorConfig.CatchingUpTo.
	catchingUp []replog.Member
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
	case r.yields && v.Changing:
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
	if err := p.checkGrowth(before, after); err != nil {
		return nil, Refusal(err)
	}
	// A change may end the term, and the caller then retries. The retry must
	// not start another change, or this could repeat forever.
	if !p.view.Changing && slices.Equal(before, after) {
		return nil, applied
	}
	// This precedes the check of the connections, which a mistyped address fails.
	if corrected := correctAddresses(before, after); corrected != nil {
		return log.Change(corrected), rsm.Outcome{Kind: rsm.Unknown, Result: correctingAddresses}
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

	reasons := append([]string{"the change waits for nodes to catch up"}, unreachable...)
	waiting := rsm.Outcome{Kind: rsm.Unknown, Result: strings.Join(reasons, "; ")}
	// A repeated change would discard the progress of the new nodes, and move the
	// index that they must reach. Over a slow link they might never catch up.
	if slices.Equal(p.catchingUp, after) {
		return nil, waiting
	}
	return log.Change(after), waiting
}

// checkGrowth refuses to exceed replog.MostMembers while a member may run release
// 20c9781, which cannot decode such a membership. Members that join later are ignored
// by the leader until they have announced their version.
func (p planner) checkGrowth(before, after []replog.Member) error {
	if len(before) > replog.MostMembers {
		return nil // an earlier change has passed this check
	}
	together := len(before)
	for _, m := range after {
		if _, known := replog.Find(before, m.ID); !known {
			together++
		}
	}
	if together <= replog.MostMembers {
		return nil
	}
	for _, m := range before {
		if m.ID != p.view.Self && !p.peers.Upgraded(m.ID) {
			return fmt.Errorf("a group can exceed %d members only if all have announced their version, "+
				"but node %d has not: start, upgrade or remove it", replog.MostMembers, m.ID)
		}
	}
	return nil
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
