package multipaxos_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

func TestRepairKeepsTheVotesAndGivesUpTheSeat(t *testing.T) {
	b := ballot(1, 2)
	prefix := folded(t, multipaxos.Promised{Ballot: b}, multipaxos.Voted{Votes: votes(b, 1, "x"), Chosen: 1})
	for _, own := range []*multipaxos.Storage{prefix, {}} {
		n := start(three, 1, folded(t, three.Repair(own, 7)...))
		require.True(t, n.Repairing())
		require.Equal(t, own.Votes(), n.Votes())
		n.do(machine.Fire{Timer: multipaxos.ElectionTimer})
		require.Equal(t, multipaxos.Follower, n.Role())
		sent := n.hear(2, multipaxos.Heartbeat{Ballot: b, Ask: true}).Sends
		require.True(t, slices.ContainsFunc(sent, func(s machine.Send) bool {
			return s.Message == multipaxos.Accepted{Ballot: b, Last: own.Chosen(), Life: 7}
		}), "%v", sent)
	}
	require.Error(t, prefix.Add(multipaxos.Joined{Life: 7}), "a life begins with empty storage")
}

func TestANewSeatKeepsFlexibleQuorums(t *testing.T) {
	p := must(multipaxos.New(small(4, 2)))
	n := start(p, 1, p.Empty(1))
	n.elect(t, 2, 3)
	n.hear(2, multipaxos.Accepted{Ballot: n.Promised()})
	n.hear(4, multipaxos.Accepted{Ballot: n.Promised(), Life: 7})
	n.do(machine.Flush{})
	n.hear(2, multipaxos.Accepted{Ballot: n.Promised(), Last: 1})
	require.Contains(t, n.Roster().Seats, multipaxos.Seat{ID: 4, Life: 7})
	require.Equal(t, p.Nodes().String(), n.Roster().Nodes().String())
}

func TestAVoterIsReadmittedOnlyAfterItHasCaughtUp(t *testing.T) {
	n := start(three, 1, three.Empty(1))
	n.elect(t, 2)
	n.hear(2, multipaxos.Accepted{Ballot: n.Promised()})
	n.do(machine.Request{ID: 1, Op: three.Propose("x")})
	n.do(machine.Flush{})
	n.hear(2, multipaxos.Accepted{Ballot: n.Promised(), Last: 1})
	n.hear(3, multipaxos.Accepted{Ballot: n.Promised(), Life: 7})
	require.Empty(t, n.do(machine.Flush{}).Records)
	n.hear(3, multipaxos.Accepted{Ballot: n.Promised(), Last: 1, Life: 7})
	n.do(machine.Flush{})
	n.hear(2, multipaxos.Accepted{Ballot: n.Promised(), Last: 2})
	require.Contains(t, n.Roster().Seats, multipaxos.Seat{ID: 3, Life: 7})
}
