package multipaxos_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

// driven is a node whose disk writes at once.
type driven struct{ *multipaxos.Node }

func start(p machine.Protocol, id machine.NodeID, storage machine.Durable) driven {
	return driven{p.Recover(id, storage, &machine.Output{}).(*multipaxos.Node)}
}

// do returns the messages and replies of a step, and of the writes after it.
func (n driven) do(in machine.Input) machine.Output {
	var out machine.Output
	n.Step(in, &out)
	if out.Seq > 0 {
		now, _ := machine.Reading(in)
		more := n.do(machine.At{Now: now, Input: machine.Persisted{Seq: out.Seq}})
		out.Sends, out.Replies = append(out.Sends, more.Sends...), append(out.Replies, more.Replies...)
	}
	return out
}

func (n driven) hear(from machine.NodeID, m machine.Message) machine.Output {
	return n.do(machine.Receive{From: from, Message: m})
}

// elect makes the node the leader, with the help of nodes that have no votes.
func (n driven) elect(t *testing.T, by ...machine.NodeID) {
	t.Helper()
	b := ballot(n.Promised().Round+1, n.ID())
	n.do(machine.Fire{Timer: multipaxos.ElectionTimer})
	for _, m := range []machine.Message{multipaxos.Support{Ballot: b}, multipaxos.Promise{Ballot: b}} {
		for _, from := range by {
			n.hear(from, m)
		}
	}
	require.Equal(t, multipaxos.Leader, n.Role())
}

// folded returns the storage that has the records, after they were encoded.
func folded(t *testing.T, records ...machine.Record) *multipaxos.Storage {
	t.Helper()
	s := &multipaxos.Storage{}
	for _, r := range records {
		require.NoError(t, s.Add(must(multipaxos.Codec{}.DecodeRecord(r.AppendTo(nil)))))
	}
	return s
}

// knowing returns storage in which these entries are chosen.
func knowing(t *testing.T, entries ...multipaxos.Entry) *multipaxos.Storage {
	t.Helper()
	b := ballot(1, 2)
	return folded(t, multipaxos.Promised{Ballot: b},
		multipaxos.Voted{Votes: multipaxos.Votes{Ballot: b, First: 1, Entries: entries}, Chosen: uint64(len(entries))})
}

func TestAChangeFromItsRequestToItsEnd(t *testing.T) {
	n := start(three, 1, three.Empty(1))
	change := func(id machine.RequestID, voters ...machine.NodeID) []machine.Reply {
		replies := n.do(machine.Request{ID: id, Op: three.Change(replog.Voters(voters...))}).Replies
		n.do(machine.Flush{})
		return replies
	}
	n.elect(t, 2)
	n.hear(2, multipaxos.Accepted{Ballot: n.Promised()})

	require.Empty(t, change(1, 1, 2, 4))
	require.Equal(t, replog.Membership{Members: append(replog.Voters(1, 2, 3), replog.Member{ID: 4, Kind: replog.Learner}), Changing: true}, n.Membership())
	require.Zero(t, testing.AllocsPerRun(1, func() { n.Membership() }))
	require.ErrorIs(t, n.Check(three.TransferLeadership(4)), multipaxos.ErrNoTarget)

	require.Equal(t, []machine.Reply{{ID: 1, Result: multipaxos.NotApplied{}}}, change(2, 1, 3), "a change that waits is replaced")
	require.Zero(t, n.Stop(), "node 3 does not answer, so that these voters would have no quorum")
	require.Empty(t, n.hear(4, multipaxos.Accepted{Ballot: n.Promised()}).Action)

	change(3, 1)
	require.ErrorIs(t, n.Check(three.Change(replog.Voters(1))), replog.ErrChanging)
	require.ErrorIs(t, n.Check(three.Propose("x")), multipaxos.ErrTransferring)
	overtaken := driven{n.Clone().(*multipaxos.Node)}.hear(3, multipaxos.Reject{Ballot: ballot(5, 3)})
	require.Equal(t, []machine.Reply{{ID: 3, Result: multipaxos.Unknown{}}}, overtaken.Replies)

	out := n.hear(2, multipaxos.Accepted{Ballot: n.Promised(), Last: 1})
	require.Equal(t, []machine.Reply{{ID: 3, Result: multipaxos.Changed{}}}, out.Replies)
	require.Equal(t, []machine.Send{{To: 2, Message: multipaxos.Dismiss{}}, {To: 3, Message: multipaxos.Dismiss{}}}, out.Sends)
	require.Equal(t, replog.Membership{Index: 1, Members: replog.Voters(1)}, n.Membership())

	for says, c := range map[string]multipaxos.Change{
		"there is no voter":            {},
		"node 2 was removed":           {Members: replog.Voters(1, 2)},
		"Multi-Paxos has no witnesses": {Members: []replog.Member{{ID: 1}, {ID: 4, Kind: replog.Witness}}},
		"quorums of phase 2 need 3":    {Members: replog.Voters(1, 4), Phase2: 3},
		"quorums of phase 2 need -1":   {Members: replog.Voters(1, 4), Phase2: -1},
	} {
		require.ErrorIs(t, n.Check(c), replog.ErrMembers)
		require.ErrorContains(t, n.Check(c), says)
	}
}

// A leader of the first members had proposed a roster for slot 2, but another one was
// chosen for slot 1. Its voters have found that proposal, and chosen it.
func TestScenarioP20_ALeftOverRosterHasNoEffect(t *testing.T) {
	n := start(three, 1, knowing(t, roster(1, 0, 1, 2), roster(2, 0, 3)))
	require.Equal(t, replog.Membership{Index: 1, Members: replog.Voters(1, 2)}, n.Membership())
}

// Node 1 has missed a change, and is elected by node 2, which knows that the next voters
// have chosen a slot. Node 2 responds to heartbeats, so node 1 would lead for ever if it
// did not end its ballot.
func TestALeaderThatHasMissedAChangeEndsItsBallot(t *testing.T) {
	b := ballot(2, 1)
	n := start(three, 1, folded(t, multipaxos.Promised{Ballot: ballot(1, 2)}))
	ahead := start(three, 2, knowing(t, roster(1, 0, 1, 2), multipaxos.Entry{}))
	n.do(machine.Fire{Timer: multipaxos.ElectionTimer})
	// The support is from before the change.
	n.hear(2, multipaxos.Support{Ballot: b})
	n.hear(2, ahead.hear(1, multipaxos.Prepare{Ballot: b}).Sends[0].Message)
	require.Equal(t, multipaxos.Leader, n.Role())
	require.EqualValues(t, 1, n.Stop())

	accepted := ahead.hear(1, multipaxos.Heartbeat{Ballot: b, Ask: true}).Sends[1].Message
	require.Equal(t, multipaxos.Accepted{Ballot: b, Last: 2}, accepted)
	out := n.hear(2, accepted)
	require.EqualValues(t, 1, n.Chosen(), "the slot after the roster is not for this ballot to choose")
	require.Equal(t, []machine.Send{{To: 2, Message: multipaxos.Prepare{Ballot: ballot(3, 1), After: 1, Succeeds: b}, After: out.Seq}}, out.Sends)

	// The ballot of the next voters brings it up to date.
	n.hear(2, ahead.hear(1, out.Sends[0].Message).Sends[0].Message)
	n.hear(2, ahead.hear(1, multipaxos.Heartbeat{Ballot: n.Promised(), Ask: true}).Sends[1].Message)
	require.EqualValues(t, 2, n.Chosen())
	require.NoError(t, n.Check(three.Propose("x")))
}

func TestALeaderIgnoresVotesForSlotsThatItHasNotProposed(t *testing.T) {
	n := start(three, 1, three.Empty(1))
	n.elect(t, 2)
	require.Empty(t, n.hear(2, multipaxos.Accepted{Ballot: n.Promised(), Last: 1}).Action)
}

func TestScenarioP20_ASnapshotHasTheRosterOfItsSlot(t *testing.T) {
	first, snapshot := roster(1, 0, 1, 2), machine.Blob{Index: 2, Size: 1}
	s := knowing(t, first, multipaxos.Entry{}, roster(3, 1, 1))
	n := start(three, 1, s)
	n.do(machine.Request{ID: 1, Op: three.TakeSnapshot(snapshot)})
	require.Equal(t, first.Data, n.SnapshotRoster())
	require.NoError(t, s.Add(multipaxos.Compact{Snapshot: snapshot, Base: 2}))
	require.Equal(t, n.Membership(), start(three, 1, folded(t, s.Records()...)).Membership())

	other := start(three, 2, three.Empty(2))
	other.hear(1, multipaxos.SnapshotRequest{Ballot: ballot(2, 1), Snapshot: snapshot, Length: 1, Roster: first.Data})
	require.Equal(t, replog.Voters(1, 2), other.Membership().Members)
}

func TestAnswersOfOtherLivesConfirmNoRead(t *testing.T) {
	n := start(three, 1, knowing(t, roster(1, 0, 1, 2), multipaxos.Entry{}))
	n.elect(t, 2)
	n.do(machine.Request{ID: 1, Op: multipaxos.Read{}})
	n.do(machine.Flush{})
	answer := func(roster, life uint64) []machine.Reply {
		return n.hear(2, multipaxos.HeartbeatResponse{Ballot: n.Promised(), Round: 1, Roster: roster, Life: life}).Replies
	}
	require.Empty(t, answer(1, 7), "node 2 has lost its storage")
	require.Empty(t, answer(0, 0), "it may be meant for an earlier life of node 1")
	require.Len(t, answer(1, 0), 1)
}

func TestASurvivorHasTheMembersOfItsConfig(t *testing.T) {
	s := knowing(t, roster(1, 0, 1, 4), multipaxos.Entry{}, roster(3, 1, 4, 5))
	compacted := s.Clone()
	require.NoError(t, compacted.Add(multipaxos.Compact{Snapshot: machine.Blob{Index: 2}, Base: 1}))
	single := must(multipaxos.New(small(1, 1)))
	for _, own := range []machine.Durable{s, compacted, folded(t, three.Repair(s, 7)...)} {
		before := own.AppendTo(nil)
		n := start(single, 1, folded(t, must(three.Survive(own, nil))...))
		require.Equal(t, before, own.AppendTo(nil))
		n.elect(t)
		require.Equal(t, replog.Membership{Members: replog.Voters(1)}, n.Membership())
		require.EqualValues(t, 3, n.Chosen())
	}
}
