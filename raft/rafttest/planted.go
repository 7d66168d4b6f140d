package rafttest

import (
	"slices"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/bounds"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

// The configurations in which injected bugs are found.
var (
	election = raftmodel.Config{Nodes: 3, MaxTerm: 1, Campaigning: ids(1, 2)}
	command  = raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 1, MaxEntries: 2, MaxInflight: 2}
	reading  = raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 1, MaxRounds: 1}
	live     = raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Heartbeats: true, MaxEntries: 2, MaxInflight: 2, Liveness: true}
	// behind is a cluster in which one node lacks a committed entry.
	behind = raftmodel.Config{Nodes: 3, MaxTerm: 2, Campaigning: ids(3), Disks: disks{1: noOps(1, 1, 1), 2: noOps(1, 1, 1)}, Committed: []raft.Entry{raftmodel.NoOpEntry(1)}}
	// conflicting is a cluster in which one node has the term of the leader and
	// as many entries, but different ones.
	conflicting = raftmodel.Config{
		Nodes: 2, MaxTerm: 3, Campaigning: ids(1), MaxEntries: 2, MaxInflight: 2, Committed: []raft.Entry{raftmodel.NoOpEntry(1)},
		Disks: disks{1: noOps(2, 0, 1, 2), 2: noOps(3, 0, 1, 1, 1)},
	}
	retried        = raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Commands: 1, Attempts: 2, MaxEntries: 2, MaxInflight: 2}
	readAfterWrite = raftmodel.Config{Nodes: 2, MaxTerm: 1, Campaigning: ids(1), Reads: 1, MaxRounds: 1, Commands: 1, MaxEntries: 2, MaxInflight: 2, Readers: ids(1)}
)

// planted returns bugs, at least one for each property except LeaderAppendOnly.
func planted() []evidence.Planted {
	bug := func(name, property string, c raftmodel.Config, bug evidence.Disguise) evidence.Planted {
		return evidence.Planted{Name: name, Property: property, Bug: bug, Sound: bounds.Bind(raftmodel.System, c)}
	}
	return []evidence.Planted{
		bug("a-refused-vote-counts-as-granted", raftmodel.ElectionSafety, election, evidence.OnReceive(func(m raft.VoteResponse) raft.VoteResponse {
			m.Granted = true
			return m
		})),
		bug("votes-are-sent-before-they-are-durable", raftmodel.VoteIsDurable, election, evidence.Hasty[raft.VoteResponse]()),
		bug("candidates-ask-before-their-vote-is-durable", raftmodel.VoteIsDurable, election, evidence.Hasty[raft.VoteRequest]()),
		bug("entries-are-acknowledged-before-they-are-durable", raftmodel.AcknowledgementIsDurable, command, evidence.Hasty[raft.AppendResponse]()),
		bug("an-overwritten-log-is-acknowledged-before-it-is-durable", raftmodel.AcknowledgementIsDurable, conflicting, evidence.Hasty[raft.AppendResponse]()),
		bug("entries-are-committed-on-one-disk-only", raftmodel.CommittedIsDurable, command, evidence.Hasty[raft.AppendResponse]()),
		bug("the-disk-gets-other-entries-than-were-acknowledged", raftmodel.AcknowledgementIsDurable, command, onWrite(otherEntries)),
		bug("the-disk-gets-other-entries-than-the-memory", raftmodel.MemoryIsDisk, command, onWrite(otherEntries)),
		bug("the-vote-is-not-written", raftmodel.MemoryIsDisk, election, onWrite(func(r raft.HardState) raft.HardState {
			r.VotedFor = raft.None
			return r
		})),
		bug("an-entry-is-changed-on-its-way", raftmodel.LogMatching, command, evidence.OnReceive(func(m raft.AppendRequest) raft.AppendRequest {
			if len(m.Entries) > 0 {
				m.Entries = slices.Clone(m.Entries)
				m.Entries[0] = raft.Entry{Term: m.Entries[0].Term, Data: "9"}
			}
			return m
		})),
		bug("entries-changed-on-their-way-are-acknowledged", raftmodel.AcknowledgementIsDurable, command, evidence.OnReceive(func(m raft.AppendRequest) raft.AppendRequest {
			m.Entries = otherEntries(raft.Append{Entries: m.Entries}).Entries
			return m
		})),
		bug("a-candidate-with-a-short-log-gets-votes", raftmodel.LeaderCompleteness, behind, evidence.OnReceive(func(m raft.VoteRequest) raft.VoteRequest {
			m.LastIndex, m.LastTerm = 9, 9
			return m
		})),
		bug("committed-entries-are-not-applied", raftmodel.StateMachineSafety, command, onOutput(func(_ machine.Input, out *machine.Output) { out.Applies = nil })),
		bug("committed-entries-are-applied-twice", raftmodel.StateMachineSafety, command, onOutput(func(_ machine.Input, out *machine.Output) {
			out.Applies = append(out.Applies, out.Applies...)
		})),
		bug("followers-answer-rounds-that-were-not-begun", raftmodel.RoundsAreOwn, reading, evidence.OnReceive(func(m raft.HeartbeatResponse) raft.HeartbeatResponse {
			m.Round++
			return m
		})),
		bug("an-accepted-proposal-is-reported-as-refused", raftmodel.AnswersAreTrue, command, onRequest(func(r machine.Request, out *machine.Output) {
			out.Reply(r.ID, raft.NotApplied{}, 0)
		})),
		bug("the-first-attempt-is-reported-as-refused-when-the-second-comes", raftmodel.AnswersAreTrue, retried, onRequest(func(r machine.Request, out *machine.Output) {
			if r.ID == 2 {
				out.Reply(1, raft.NotApplied{}, 0)
			}
		})),
		bug("the-answer-goes-to-another-request", raftmodel.StateMachineSafety, command, onRequest(func(r machine.Request, out *machine.Output) {
			out.Reply(r.ID+1, raft.Unknown{}, 0)
		})),
		bug("reads-miss-committed-writes", raftmodel.ReadSafety, readAfterWrite, evidence.OnReply(func(raft.ReadAt) machine.Result { return raft.ReadAt{} })),
		bug("reads-wait-for-entries-that-do-not-exist", raftmodel.ReadSafety, reading, evidence.OnReply(func(r raft.ReadAt) machine.Result {
			return raft.ReadAt{Index: r.Index + 1}
		})),
		bug("a-node-stops-before-it-is-removed", raftmodel.RemovalIsCommitted, configOf("MCRemove"), onRequest(func(_ machine.Request, out *machine.Output) {
			out.Send(2, raft.Dismissal{}, 0)
		})),
		// This is no bug of the code: the clock of node 2 runs at twice its speed.
		bug("a-clock-drifts-more-than-leases-allow", raftmodel.LeaseIsExclusive, configOf("MCLease"), evidence.Disguise{In: func(id machine.NodeID, in machine.Input) machine.Input {
			now, inside := machine.Reading(in)
			if id == 2 {
				now *= 2
			}
			return machine.At{Now: now, Input: inside}
		}}),
		bug("election-timers-are-not-started", raftmodel.SomebodyLeads, live, evidence.WithoutTimers(func(t machine.Timer) bool { return t == raft.ElectionTimer })),
		bug("followers-do-not-learn-what-is-committed", raftmodel.EverybodyApplies, live, evidence.OnReceive(func(m raft.AppendRequest) raft.AppendRequest {
			m.Commit = 0
			return m
		})),
	}
}

func configOf(model string) raftmodel.Config {
	return Models[slices.IndexFunc(Models, func(m Model) bool { return m.Name == model })].Config
}

func onOutput(change func(in machine.Input, out *machine.Output)) evidence.Disguise {
	return evidence.Disguise{Out: func(_ machine.NodeID, in machine.Input, out *machine.Output) { change(in, out) }}
}

// onRequest adds answers to requests to those of the machine.
func onRequest(answer func(r machine.Request, out *machine.Output)) evidence.Disguise {
	return onOutput(func(in machine.Input, out *machine.Output) {
		if r, ok := in.(machine.Request); ok {
			answer(r, out)
		}
	})
}

// onWrite changes the records of one type that a node writes when it receives a
// message.
func onWrite[R machine.Record](change func(r R) R) evidence.Disguise {
	return onOutput(func(in machine.Input, out *machine.Output) {
		if _, ok := in.(machine.Receive); !ok {
			return
		}
		for i := range out.Records {
			if r, ok := out.Records[i].(R); ok {
				out.Records[i] = change(r)
			}
		}
	})
}

// otherEntries returns other entries of the same terms.
func otherEntries(r raft.Append) raft.Append {
	r.Entries = slices.Clone(r.Entries)
	for i := range r.Entries {
		r.Entries[i] = raft.Entry{Term: r.Entries[i].Term, Data: "9"}
	}
	return r
}
