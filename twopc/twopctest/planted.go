package twopctest

import (
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/twopcmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

// planted returns bugs, at least one for each property that machines can
// violate.
func planted() []evidence.Planted {
	bug := func(name, property string, bug evidence.Disguise) evidence.Planted {
		return plantedIn(name, property, false, bug)
	}
	return []evidence.Planted{
		bug("participants-vote-before-the-promise-is-durable", twopcmodel.PromiseIsDurable, atOnce(func(id machine.NodeID) bool { return id != 0 })),
		bug("decisions-are-sent-before-they-are-durable", twopcmodel.DecisionIsKept, atOnce(func(id machine.NodeID) bool { return id == 0 })),
		bug("the-client-is-told-before-the-decision-is-durable", twopcmodel.DecisionIsKept, evidence.HastyReplies()),
		bug("the-application-commits-before-the-record-is-durable", twopcmodel.CommitIsDurable, evidence.HastyApplies()),
		bug("a-no-counts-as-read-only", twopcmodel.Unanimity, evidence.OnReceive(func(v twopc.Vote) twopc.Vote {
			if v.Choice == twopc.No {
				return twopc.Vote{Txn: v.Txn, Choice: twopc.ReadOnly}
			}
			return v
		})),
		bug("an-abort-is-taken-for-a-commit", twopcmodel.Atomicity, evidence.OnReceive(func(d twopc.Decision) twopc.Decision {
			return twopc.Decision{Txn: d.Txn, Outcome: twopc.Committed}
		})),
		bug("locks-are-not-restored-after-a-crash", twopcmodel.Locking, evidence.OnApply(func(twopc.RestoreBranch) machine.Command { return nil })),
		bug("a-committed-branch-loses-its-work", twopcmodel.WorkIsKept, evidence.OnApply(func(c twopc.CommitBranch) machine.Command {
			return twopc.CommitBranch{Txn: c.Txn}
		})),
		bug("the-coordinator-waits-for-votes-without-end", twopcmodel.TransactionsEnd, withoutTimer[twopc.VoteTimer]()),
		bug("branches-wait-for-their-coordinator-without-end", twopcmodel.BranchesEnd, withoutTimer[twopc.BranchTimer]()),
		bug("participants-in-doubt-do-not-ask", twopcmodel.BranchesEnd, withoutTimer[twopc.InquiryTimer]()),
		bug("the-client-is-not-told-the-outcome", twopcmodel.ClientsAreTold, evidence.OnOutput(func(out *machine.Output) {
			if len(out.Replies) > 0 && out.Action != twopc.ActionBegin && out.Action != twopc.ActionEnlist {
				out.Replies = nil
			}
		})),
		bug("answers-name-no-request", twopcmodel.AnswersFit, evidence.AnonymousReplies()),
		plantedIn("a-forgotten-commit-is-reported-as-aborted", twopcmodel.Atomicity, true, evidence.OnOutput(func(out *machine.Output) {
			if out.Action == twopc.ActionRefuseCommit {
				txn := out.Replies[0].Result.(twopc.Ended).Txn
				out.Replies[0].Result = twopc.Ended{Txn: txn, Outcome: twopc.Aborted}
			}
		})),
		plantedIn("a-client-aborts-a-prepared-transaction", twopcmodel.Atomicity, true, evidence.Disguise{In: func(_ machine.NodeID, in machine.Input) machine.Input {
			if r, ok := in.(machine.Request); ok {
				if op, ok := r.Op.(twopc.Abort); ok {
					return machine.Receive{Message: twopc.Decision{Txn: op.Txn, Outcome: twopc.Aborted}}
				}
			}
			return in
		}}),
	}
}

// plantedIn returns a planted bug. restless says that clients give up and ask
// again, without which some bugs are not found.
func plantedIn(name, property string, restless bool, bug evidence.Disguise) evidence.Planted {
	return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(twopcmodel.System, twopcmodel.Config{Participants: 2, Scopes: [][]machine.NodeID{{1, 2}}, Crashes: 1, Abort: restless, Repeat: restless})}
}

// atOnce sends messages of some nodes without waiting for the disk.
func atOnce(nodes func(machine.NodeID) bool) evidence.Disguise {
	return evidence.Disguise{Out: func(id machine.NodeID, _ machine.Input, out *machine.Output) {
		for i := range out.Sends {
			if nodes(id) {
				out.Sends[i].After = 0
			}
		}
	}}
}

func withoutTimer[T machine.Timer]() evidence.Disguise {
	return evidence.WithoutTimers(func(t machine.Timer) bool { _, is := t.(T); return is })
}
