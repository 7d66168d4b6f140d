package paxostest

import (
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
)

// planted returns bugs, at least one for each property that machines can violate.
func planted() []evidence.Planted {
	two := paxosmodel.Config{Acceptors: 2, Phase1: 2, Phase2: 1, Proposers: 2, Clients: 2, Rounds: 1}
	crash, loss := two, two
	crash.Crashes, loss.Losing = 1, []machine.NodeID{1}
	restart := paxosmodel.Config{Acceptors: 1, Proposers: 1, Clients: 2, Rounds: 1, Crashes: 1}
	bug := func(name, property string, sound paxosmodel.Config, bug evidence.Disguise) evidence.Planted {
		return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(paxosmodel.System, sound)}
	}
	return []evidence.Planted{
		bug("a-proposer-ignores-the-votes-that-it-is-told", paxosmodel.Agreement, two, evidence.OnReceive(func(m paxos.Promise) paxos.Promise {
			return paxos.Promise{Ballot: m.Ballot}
		})),
		bug("a-client-is-told-what-nobody-has-proposed", paxosmodel.Validity, two, evidence.OnReceive(func(m paxos.Decision) paxos.Decision {
			return paxos.Decision{Value: m.Value + "?"}
		})),
		bug("votes-are-told-before-they-are-durable", paxosmodel.DecisionIsKept, crash, evidence.Hasty[paxos.Accepted]()),
		bug("promises-are-told-before-they-are-durable", paxosmodel.PromiseIsDurable, two, evidence.Hasty[paxos.Promise]()),
		bug("ballots-begin-before-their-round-is-durable", paxosmodel.OneValueABallot, restart, evidence.Hasty[paxos.Prepare]()),
		bug("answers-name-no-request", paxosmodel.AnswersFit, two, evidence.AnonymousReplies()),
		bug("clients-are-not-told", paxosmodel.ClientsAreTold, two, evidence.OnOutput(func(out *machine.Output) { out.Replies = nil })),
		{
			Name: "a-register-forgets-what-it-is-told", Property: paxosmodel.Linearizability, Sound: bounds.Bind(paxosmodel.Register, Registers["MCRegisterOneVote"]),
			Bug: evidence.OnReceive(func(m paxos.Promise) paxos.Promise { return paxos.Promise{Ballot: m.Ballot} }),
		},
		{
			Name: "a-move-overlooks-another-one", Property: paxosmodel.NodesAgree, Sound: twoMoves,
			Bug: evidence.OnReceive(func(m paxos.Promise) paxos.Promise { return paxos.Promise{Ballot: m.Ballot} }),
		},
		{
			Name: "a-node-leaves-as-soon-as-it-hears-of-a-move", Property: paxosmodel.LeftLast, Sound: twoMoves,
			Bug: evidence.OnOutput(func(out *machine.Output) {
				for i := range out.Sends {
					if m, is := out.Sends[i].Message.(paxos.Accept); is {
						out.Sends[i].Message = register.Referral{Cell: m.Value}
					}
				}
			}),
		},
		bug("silent-acceptors-do-not-ask", paxosmodel.SilenceEnds, loss, evidence.WithoutTimers(func(t machine.Timer) bool { return t == paxos.InquiryTimer{} })),
	}
}

func twoMoves() (*explore.System, error) {
	c := Registers["MCRegisterTwoMoves"]
	c.Changes, c.Deleters = 0, 0
	return paxosmodel.Register(c)
}
