package multipaxos

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

// Requests whose responses were lost must not add up: each would hide one
// response that shows the loss of a later entry.
func TestPacerForgetsLostRequests(t *testing.T) {
	n := &Node{lead: &leadership{followers: []follower{{id: 2, sending: Replicate, active: true, match: 7, next: 8}}}}
	p, f := n.Pacer(), &n.lead.followers[0]
	heartbeat := func(answered bool) (stale bool) {
		p.Sending(2, Heartbeat{Ask: true})
		return answered && p.Receiving(2, Accepted{Last: 7})
	}
	for i := range 1000 {
		heartbeat(i%2 == 1)
	}
	p.Sending(2, Accept{Votes: Votes{First: 8, Entries: make([]Entry, 1)}}) // lost
	f.next, f.late = 9, true
	hidden := 0
	for heartbeat(true) {
		hidden++
	}
	require.LessOrEqual(t, hidden, 10)
}

func TestAReadNeedsHeartbeatsOnlyToAPromptQuorum(t *testing.T) {
	nodes, err := quorum.Majority(1, 2, 3)
	require.NoError(t, err)
	n := &Node{roster: firstRoster(nodes), lead: &leadership{
		self:      nodes.Add(0, 1),
		followers: []follower{{id: 2, self: nodes.Add(0, 2)}, {id: 3, self: nodes.Add(0, 3), round: 1}},
	}}
	spare := func(h Heartbeat) []bool { return []bool{n.Pacer().Sending(2, h), n.Pacer().Sending(3, h)} }
	require.Equal(t, []bool{false, true}, spare(Heartbeat{Round: 1}), "the lower ID is preferred")
	require.Equal(t, []bool{true, false}, spare(Heartbeat{Round: 2}), "node 2 has missed a round")
	require.Equal(t, []bool{false, false}, spare(Heartbeat{Round: 2, Ask: true}))
}

func TestOnlyRetriesOfALargeAcceptShareAKey(t *testing.T) {
	small, large := Entry{Data: "x"}, Entry{Data: strings.Repeat("x", retriedBytes)}
	key := func(round uint64, first Index, entries ...Entry) any {
		return Accept{Votes: Votes{paxos.Ballot{Round: round}, first, entries}}.retryKey()
	}
	require.Nil(t, key(1, 7, small))
	inTransit := map[any]bool{key(1, 7, large): true}
	require.True(t, inTransit[key(1, 7, large, small)], "the log has grown")
	require.False(t, inTransit[key(1, 8, large)])
	require.False(t, inTransit[key(2, 7, large)])
}

// backlogged returns a pacer with n unanswered heartbeats to a follower that has slot 7.
func backlogged(n int, next Index) (machine.Pacer, *follower) {
	leader := &Node{lead: &leadership{followers: []follower{{id: 2, sending: Replicate, active: true, match: 7, next: next}}}}
	p := leader.Pacer()
	for range n {
		p.Sending(2, Heartbeat{Ask: true})
	}
	return p, &leader.lead.followers[0]
}

// The heartbeats wait behind large messages of other groups, and arrive in bursts.
func TestDelayedResponsesCauseNoRepetition(t *testing.T) {
	p, f := backlogged(100, 8)
	require.False(t, p.Receiving(2, Accepted{Last: 7}))
	p.Sending(2, Accept{Votes: Votes{First: 8, Entries: make([]Entry, 1)}})
	f.next, f.late = 9, true
	for range 3 {
		for range 50 {
			p.Sending(2, Heartbeat{Ask: true})
		}
		for range 33 {
			require.True(t, p.Receiving(2, Accepted{Last: 7}))
		}
	}
	require.False(t, p.Receiving(2, Accepted{Last: 7}), "the Accept is lost")
}

func TestALossCausesOneRepetition(t *testing.T) {
	p, f := backlogged(5, 9)
	f.late = true
	require.False(t, p.Receiving(2, Accepted{Last: 7}))
	p.Sending(2, Accept{Votes: Votes{First: 8, Entries: make([]Entry, 1)}})
	for range 4 {
		p.Sending(2, Heartbeat{Ask: true})
		require.True(t, p.Receiving(2, Accepted{Last: 7}))
	}
	require.False(t, p.Receiving(2, Accepted{Last: 7}), "the repetition is lost too")
}
