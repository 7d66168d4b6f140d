package multipaxostest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// The configurations in which injected bugs are found.
var (
	command = multipaxosmodel.Config{Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Commands: 1, MaxEntries: 2, MaxInflight: 2}
	reading = multipaxosmodel.Config{
		Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 1, Campaigning: ids(1), Commands: 1, Reads: 1, Readers: ids(1), MaxReadRounds: 1, MaxEntries: 2, MaxInflight: 2,
	}
	replacing = multipaxosmodel.Config{Nodes: 2, Founders: 1, MaxRound: 2, Campaigning: ids(1), Changes: []multipaxos.Change{to(2)}, MaxEntries: 1}
	leasing   = multipaxosmodel.Config{Nodes: 2, Phase1: 1, Phase2: 2, MaxRound: 2, Campaigning: ids(1), Transferring: ids(1), Lease: 3, Drift: 2, ClocksApart: 1, MaxClock: 3}
	live      = multipaxosmodel.Config{
		Nodes: 2, MaxRound: 1, Campaigning: ids(1), Commands: 1, Heartbeats: true, MaxEntries: 2, MaxInflight: 2, Liveness: true,
	}
)

// planted returns bugs, at least one for each property.
func planted() []evidence.Planted {
	bug := func(name, property string, c multipaxosmodel.Config, bug evidence.Disguise) evidence.Planted {
		return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(multipaxosmodel.System, c)}
	}
	return []evidence.Planted{
		bug("chosen-entries-are-left-out", logtest.LogOrder, command, evidence.OnApply(func(c multipaxos.ApplyEntries) machine.Command {
			c.First++
			return c
		})),
		bug("an-entry-is-changed-on-its-way", multipaxosmodel.OneEntryABallot, command, evidence.OnReceive(func(m multipaxos.Accept) multipaxos.Accept {
			m.Entries = slices.Clone(m.Entries)
			for i := range m.Entries {
				m.Entries[i].Data = "9"
			}
			return m
		})),
		bug("votes-are-told-before-they-are-durable", multipaxosmodel.CommittedIsFound, command, evidence.Hasty[multipaxos.Accepted]()),
		bug("promises-are-told-before-they-are-durable", multipaxosmodel.PromiseIsDurable, command, evidence.Hasty[multipaxos.Prepare]()),
		bug("an-accepted-proposal-is-reported-as-refused", logmodel.AnswersAreTrue, command, evidence.Disguise{
			Out: func(_ machine.NodeID, in machine.Input, out *machine.Output) {
				if r, ok := in.(machine.Request); ok {
					out.Reply(r.ID, multipaxos.NotApplied{}, 0)
				}
			},
		}),
		bug("reads-miss-chosen-writes", logmodel.ReadSafety, reading, evidence.OnReply(func(multipaxos.ReadAt) machine.Result { return multipaxos.ReadAt{} })),
		bug("followers-miss-rosters", multipaxosmodel.RostersAgree, replacing, evidence.OnReceive(func(m multipaxos.Accept) multipaxos.Accept {
			m.Entries = make([]multipaxos.Entry, len(m.Entries))
			return m
		})),
		bug("a-new-voter-counts-without-the-log", multipaxosmodel.LogHasMoved, replacing, evidence.OnReceive(func(m multipaxos.Accepted) multipaxos.Accepted {
			m.After = 0
			return m
		})),
		bug("a-follower-takes-over-unasked", multipaxosmodel.LeaseIsExclusive, leasing, evidence.Disguise{
			Out: func(id machine.NodeID, _ machine.Input, out *machine.Output) {
				if id == 1 && out.Action == multipaxos.ActionHandleHeartbeatResponse {
					out.Send(2, multipaxos.TakeOver{Ballot: multipaxosmodel.Ballot(1, 1)}, 0)
				}
			},
		}),
		bug("election-timers-are-not-started", logtest.SomebodyLeads, live, evidence.WithoutTimers(func(t machine.Timer) bool { return t == multipaxos.ElectionTimer })),
		bug("followers-do-not-learn-what-is-chosen", logtest.EverybodyApplies, live, evidence.OnReceive(func(m multipaxos.Accept) multipaxos.Accept {
			m.Chosen = 0
			return m
		})),
	}
}
