package multipaxos_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

// started returns node 1 of three with leases of 100 less 10, which has started at 0.
func started() (n driven, hear func(now time.Duration, from machine.NodeID, m machine.Message) []machine.Send) {
	p := must(multipaxos.NewLeased(small(3, 2), 100, 10))
	n = start(p, 1, p.Empty(1))
	n.do(machine.At{Input: machine.Fire{Timer: multipaxos.StartTimer}})
	return n, func(now time.Duration, from machine.NodeID, m machine.Message) []machine.Send {
		return n.do(machine.At{Now: now, Input: machine.Receive{From: from, Message: m}}).Sends
	}
}

func TestALeaseCountsFromTheHeartbeatAndNeedsWhatPhaseOneHasFound(t *testing.T) {
	n, hear := started()
	b := ballot(2, 1)
	hear(100, 2, multipaxos.Reject{Ballot: ballot(1, 2)})
	n.do(machine.At{Now: 100, Input: machine.Fire{Timer: multipaxos.ElectionTimer}})
	hear(100, 2, multipaxos.Support{Ballot: b})
	hear(200, 2, multipaxos.Promise{Ballot: b, Votes: []multipaxos.Votes{votes(ballot(1, 2), 1, "x")}})
	hear(250, 2, multipaxos.HeartbeatResponse{Ballot: b, Round: 1})
	require.Empty(t, hear(250, 3, multipaxos.ReadRequest{ID: 1}))
	hear(250, 2, multipaxos.Accepted{Ballot: b, Last: 1})
	require.Equal(t, []machine.Send{{To: 3, Message: multipaxos.ReadResponse{ID: 2, Index: 1}}}, hear(289, 3, multipaxos.ReadRequest{ID: 2}))
	require.Empty(t, hear(290, 3, multipaxos.ReadRequest{ID: 3}))
}

// Node 3 leads members that have been replaced, in a higher ballot than node 2, which
// leads the present ones.
func TestALeaderGivesUpOnlyItsOwnLease(t *testing.T) {
	_, hear := started()
	prepare := multipaxos.Prepare{Ballot: ballot(3, 3), Succeeds: ballot(2, 3)}
	hear(200, 2, multipaxos.Heartbeat{Ballot: ballot(2, 2)})
	require.Empty(t, hear(210, 3, prepare))
	hear(250, 3, multipaxos.Heartbeat{Ballot: ballot(2, 3)})
	require.Empty(t, hear(299, 3, multipaxos.TakeOver{Ballot: ballot(2, 3)}))
	require.Empty(t, hear(299, 3, prepare))
	require.Len(t, hear(300, 3, prepare), 1)
}

func TestLeasesThatCannotWorkAreRefused(t *testing.T) {
	for _, c := range [][2]time.Duration{{0, 0}, {10, 10}, {10, -1}, {time.Hour, 1}} {
		_, err := multipaxos.NewLeased(small(3, 2), c[0], c[1])
		require.ErrorContains(t, err, "expected 0 <= drift < lease <= ElectionTimeout")
	}
}

func TestADriftOfZeroIsValid(t *testing.T) {
	_, err := multipaxos.NewLeased(small(3, 2), 10, 0)
	require.NoError(t, err)
}
