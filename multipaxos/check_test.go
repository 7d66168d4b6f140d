package multipaxos_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
)

// alone returns a node that leads a cluster of itself. Its disk writes at once.
func alone(t *testing.T, c multipaxos.Config) (n *multipaxos.Node, do func(in machine.Input)) {
	t.Helper()
	p := must(multipaxos.New(c))
	var out machine.Output
	n = p.Recover(1, p.Empty(1), &out).(*multipaxos.Node)
	do = func(in machine.Input) {
		out.Reset()
		n.Step(in, &out)
		for out.Seq > 0 {
			seq := out.Seq
			out.Reset()
			n.Step(machine.Persisted{Seq: seq}, &out)
		}
	}
	do(machine.Fire{Timer: multipaxos.ElectionTimer})
	require.Equal(t, multipaxos.Leader, n.Role())
	return n, do
}

func TestRefusalsSayWhy(t *testing.T) {
	follower := three.Recover(2, three.Empty(2), &machine.Output{}).(*multipaxos.Node)
	followed := three.Recover(2, three.Empty(2), &machine.Output{}).(*multipaxos.Node)
	followed.Step(machine.Receive{From: 3, Message: multipaxos.Heartbeat{Ballot: ballot(1, 3)}}, &machine.Output{})
	c := small(1, 1)
	leader, do := alone(t, c)
	do(machine.Request{ID: 1, Op: multipaxos.Propose{Data: strings.Repeat("x", 1000)}})
	require.Len(t, leader.Proposals(), 1, "if nothing waits, an entry may have any size")
	for _, c := range []struct {
		node *multipaxos.Node
		op   machine.Op
		is   error
		says string
	}{
		{follower, multipaxos.Propose{}, multipaxos.ErrNotLeader, "multipaxos: node 2 is not the leader, and knows of none"},
		{followed, multipaxos.Propose{}, multipaxos.ErrNotLeader, "multipaxos: node 2 is not the leader, but node 3 is"},
		{follower, multipaxos.TransferLeadership{}, multipaxos.ErrNotLeader, "knows of none"},
		{follower, multipaxos.Read{}, multipaxos.ErrNoLeader, "read at node 2: no leader is known"},
		{follower, multipaxos.TakeSnapshot{}, multipaxos.ErrSnapshot, "snapshot at 0: snapshot rejected: expected one after 0, and at most at 0"},
		{leader, multipaxos.Propose{Data: "y"}, multipaxos.ErrTooMuch, "1016 bytes pending and 17 proposed, expected at most 256"},
		{leader, multipaxos.ProposeAll{Data: []string{"y", "z"}}, multipaxos.ErrTooMuch, "and 34 proposed"},
		{leader, multipaxos.ProposeAll{}, multipaxos.ErrUnknownOp, "no data"},
		{leader, multipaxos.TransferLeadership{To: 2}, multipaxos.ErrNoTarget, "node 1 to 2: no target for the leadership transfer: expected one of [1], or 0 for any"},
		{leader, raft.Propose{}, multipaxos.ErrUnknownOp, "raft.Propose"},
	} {
		err := c.node.Check(c.op)
		require.ErrorIs(t, err, c.is, "%v", c.op)
		require.ErrorContains(t, err, c.says)
		before, out := c.node.AppendTo(nil), machine.Output{}
		c.node.Step(machine.Request{ID: 9, Op: c.op}, &out)
		require.True(t, out.Empty())
		require.Equal(t, before, c.node.AppendTo(nil))
	}
	require.NoError(t, followed.Check(multipaxos.Read{}))
}

// TestABatchIsAnsweredOneByOne: ProposeAll has as many requests as commands.
func TestABatchIsAnsweredOneByOne(t *testing.T) {
	n, do := alone(t, small(1, 1))
	do(machine.Request{ID: 7, Op: multipaxos.ProposeAll{Data: []string{"a", "b"}}})
	require.Equal(t, []multipaxos.Proposal{{Index: 1, Round: 1, ID: 7}, {Index: 2, Round: 1, ID: 8}}, n.Proposals())
	do(machine.Flush{})
	require.Empty(t, n.Proposals())
	require.EqualValues(t, 2, n.Chosen())
}

// TestBlobsAreNamedAsLongAsTheyAreNeeded by the storage of a node.
func TestBlobsAreNamedAsLongAsTheyAreNeeded(t *testing.T) {
	s := three.Empty(1).(*multipaxos.Storage)
	old, recent := machine.Blob{Index: 2, Size: 3, Handle: 1}, machine.Blob{Index: 5, Size: 3, Handle: 2}
	require.Empty(t, s.Blobs())
	for _, c := range []struct {
		r    machine.Record
		want []machine.Blob
	}{
		{multipaxos.Promised{Ballot: ballot(1, 2)}, nil},
		{multipaxos.Install{Snapshot: old}, []machine.Blob{old}},
		{multipaxos.Chunk{Snapshot: recent, Offset: 2}, []machine.Blob{old, recent}},
		{multipaxos.Install{Snapshot: recent}, []machine.Blob{recent}},
	} {
		require.NoError(t, s.Add(c.r))
		require.Equal(t, c.want, s.Blobs())
	}
}

// TestImpossibleMessagesAreRefused: no node of the cluster can have sent them.
func TestImpossibleMessagesAreRefused(t *testing.T) {
	n := three.Recover(1, three.Empty(1), &machine.Output{})
	before := n.AppendTo(nil)
	refused := func(from machine.NodeID, m machine.Message) {
		t.Helper()
		var out machine.Output
		n.Step(machine.Receive{From: from, Message: m}, &out)
		require.True(t, out.Empty(), "%v", m)
		require.Equal(t, before, n.AppendTo(nil), "%v", m)
	}
	snapshot := machine.Blob{Index: 1, Size: 2}
	for _, proposer := range []machine.NodeID{1, 3, 0} { // the node itself, one that the message does not come from, no node
		b := ballot(5, proposer)
		for _, m := range []machine.Message{
			multipaxos.Canvass{Ballot: b}, multipaxos.Prepare{Ballot: b}, multipaxos.Accept{Votes: votes(b, 1, "x")}, multipaxos.Heartbeat{Ballot: b},
			multipaxos.TakeOver{Ballot: b}, multipaxos.SnapshotRequest{Ballot: b, Snapshot: snapshot, Length: 1},
		} {
			refused(2, m)
			if proposer != 3 {
				refused(proposer, m)
			}
		}
	}
	for _, round := range []uint64{0, 1<<62 + 1} {
		refused(2, multipaxos.Accept{Votes: votes(ballot(round, 2), 1, "x")})
	}
	refused(2, multipaxos.Reject{Ballot: ballot(1<<62+1, 2)})
	b := ballot(5, 2)
	for _, m := range []machine.Message{
		multipaxos.Accept{Votes: votes(b, 0, "x")}, multipaxos.Accept{Votes: votes(b, 1<<40, "x")}, &multipaxos.Accept{Votes: votes(b, 1<<40, "x")},
		multipaxos.SnapshotRequest{Ballot: b, Snapshot: snapshot, Offset: 3}, multipaxos.SnapshotRequest{Ballot: b, Snapshot: snapshot, Offset: 1, Length: 2},
		multipaxos.SnapshotRequest{Ballot: b, Snapshot: snapshot, Length: 2, Roster: "x"},
		multipaxos.SnapshotRequest{Ballot: b, Snapshot: snapshot, Length: 2, Roster: roster(2, 0, 1).Data},
		multipaxos.SnapshotRequest{Ballot: b, Snapshot: snapshot}, multipaxos.SnapshotRequest{Ballot: b, Snapshot: machine.Blob{Size: 2}, Length: 1},
	} {
		refused(2, m)
	}
}
