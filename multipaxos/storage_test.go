package multipaxos_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
)

func TestCompactionLeavesWhatStorageHasGivenAway(t *testing.T) {
	s := knowing(t, votes(ballot(1, 2), 1, "x", "y").Entries...)
	given, records, clone, node := s.Votes(), s.Records(), s.Clone(), start(three, 1, s)
	all := func() string { return fmt.Sprint(given, records, clone.AppendTo(nil), node.Votes()) }
	before := all()
	require.NoError(t, s.Add(multipaxos.Compact{Snapshot: machine.Blob{Index: 1}, Base: 1}))
	require.Equal(t, before, all())
}

// A leader that steps down drops its unwritten entries. So they must not count when
// it decides whether votes are too far ahead of its log.
func TestALeaderThatStepsDownWritesOnlyVotesThatItsStorageAccepts(t *testing.T) {
	const mostGap = 1 << 20
	for first, votes := range map[multipaxos.Index]bool{mostGap + 1: true, mostGap + 2: false} {
		n := start(three, 1, three.Empty(1))
		n.elect(t, 2)
		storage := folded(t, multipaxos.Promised{Ballot: n.Promised()})
		n.do(machine.Request{ID: 1, Op: multipaxos.Propose{Data: "unwritten"}})

		accept := multipaxos.Accept{Votes: multipaxos.Votes{Ballot: ballot(2, 2), First: first, Entries: []multipaxos.Entry{{}}}}
		for _, r := range n.hear(2, accept).Records {
			require.NoError(t, storage.Add(r))
		}
		require.Equal(t, votes, len(storage.Votes()) > 0, "slot %d", first)
	}
}
