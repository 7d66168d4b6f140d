package replicated

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Every role may list the members. The leader connects to the witnesses of an
// edit, so a list must not name any.
func TestListingTheMembersTakesNoMembers(t *testing.T) {
	_, err := decode(edit{verb: listMembers, members: []Member{{ID: 4, Kind: Witness, Address: "a:1"}}}.AppendTo(nil))
	require.ErrorContains(t, err, "invalid edit of kind 0 with 1 members")
}

// A client of release 20c9781 cannot decode more than 64 members.
func TestClientsAreSentAllVotersAndSomeLearners(t *testing.T) {
	var members []Member
	for id := range machine.NodeID(100) {
		members = append(members, Member{ID: id + 1, Kind: Learner})
	}
	members[0].Kind, members[99].Kind = Voter, Voter
	sent := forClients(members)
	require.Len(t, sent, replog.MostMembers)
	require.Subset(t, sent, replog.Voters(1, 100))
}

// FuzzMessage reads any bytes. What is accepted is written and read again, and an
// edit gives valid members or an ErrMembers.
func FuzzMessage(f *testing.F) {
	members := []Member{{ID: 4, Address: "a:1"}}
	f.Add(hello{leader: "a:1", version: 3, members: members}.AppendTo(nil))
	f.Add(hello{members: members, removed: true}.AppendTo(nil))
	f.Add(forward{id: 1, entry: "e"}.AppendTo(nil))
	f.Add(forward{id: 1, entry: "e", timed: true, timeout: maxTimeout}.AppendTo(nil))
	f.Add(forward{id: 1, entry: "e", timed: true, trace: "span"}.AppendTo(nil))
	f.Add(forwardAll{1, []string{"e", ""}, []time.Duration{0, maxTimeout}}.AppendTo(nil))
	f.Add(answerAll{1, []rsm.Outcome{{}, {Kind: rsm.Applied, Session: 1, Seq: 2, Cached: true, Result: "r"}}}.AppendTo(nil))
	for v := range transferLead + 2 {
		f.Add(edit{id: 1, verb: v, version: 2, members: members}.AppendTo(nil))
		f.Add(edit{verb: v}.AppendTo(nil))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, err := decode(b)
		if err != nil {
			return
		}
		again, err := decode(m.(machine.Data).AppendTo(nil))
		require.NoError(t, err)
		require.Equal(t, m, again)
		if e, ok := m.(edit); ok && e.verb != listMembers && e.verb != transferLead {
			if after, err := e.applyTo(replog.Voters(1, 2, 3)); err != nil {
				require.ErrorIs(t, err, ErrMembers)
			} else {
				require.NoError(t, replog.CheckMembers(after), e.String())
			}
		}
	})
}
