package multipaxos

import (
	"testing"

	"github.com/stretchr/testify/require"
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
