package paxoscommittest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

// planted returns bugs, at least one for each property.
func planted() []evidence.Planted {
	bug := func(name, property, model string, bug evidence.Disguise) evidence.Planted {
		c := Models[slices.IndexFunc(Models, func(m Model) bool { return m.Name == model })].Config
		return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(System, c)}
	}
	return []evidence.Planted{
		bug("promises-hide-the-votes", Atomicity, "MCCrash", evidence.OnReceive(func(r paxoscommit.Report) paxoscommit.Report {
			if r.Promised != r.Accepted {
				r.Yes = nil
			}
			return r
		})),
		bug("an-abort-is-taken-for-a-commit", Unanimity, "MCBranches", evidence.OnReceive(func(d twopc.Decision) twopc.Decision {
			return twopc.Decision{Txn: d.Txn, Outcome: twopc.Committed}
		})),
		bug("horizons-have-no-exceptions", CommitIsChosen, "MCForgetting", evidence.OnReceive(func(h paxoscommit.Horizon) paxoscommit.Horizon {
			return paxoscommit.Horizon{Next: h.Next}
		})),
		bug("votes-leave-before-they-are-durable", PromiseIsDurable, "MCBranches", evidence.Hasty[paxoscommit.Vote]()),
		bug("reports-leave-before-they-are-durable", ReportsAreDurable, "MCBranches", evidence.Hasty[paxoscommit.Report]()),
		bug("claims-leave-before-their-round-is-durable", BallotsAreUsedOnce, "MCForgetting", evidence.Hasty[paxoscommit.Claim]()),
		bug("the-application-commits-before-the-record-is-durable", CommitIsDurable, "MCBranches", evidence.HastyApplies()),
		bug("locks-are-not-restored-after-a-crash", Locking, "MCCrash", evidence.OnApply(func(twopc.RestoreBranch) machine.Command { return nil })),
		bug("a-committed-branch-loses-its-work", WorkIsKept, "MCBranches", evidence.OnApply(func(c twopc.CommitBranch) machine.Command {
			return twopc.CommitBranch{Txn: c.Txn}
		})),
		bug("answers-name-no-request", AnswersFit, "MCBranches", evidence.AnonymousReplies()),
		bug("names-leave-before-their-epoch-is-durable", NamesAreUnique, "MCTwoTransactions", evidence.HastyReplies()),
		bug("nobody-takes-over", NobodyStaysInDoubt, "MCLeaderDies", withoutTimer(paxoscommit.RetryTimer)),
		bug("work-never-times-out", BranchesEnd, "MCLeaderDies", withoutTimer(paxoscommit.WorkTimer)),
		bug("acceptors-do-not-ask-for-the-horizon", AllIsForgotten, "MCForgetting", withoutTimer(paxoscommit.HorizonTimer)),
		bug("clients-are-not-told-of-what-is-gone", ClientsAreTold, "MCForgetting", evidence.OnOutput(func(out *machine.Output) {
			if out.Action == paxoscommit.ActionHandleGone {
				out.Replies = nil
			}
		})),
	}
}

func withoutTimer(kind paxoscommit.TimerKind) evidence.Disguise {
	return evidence.WithoutTimers(func(t machine.Timer) bool { return t.(paxoscommit.Timer).Kind == kind })
}
