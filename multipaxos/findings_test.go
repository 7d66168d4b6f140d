package multipaxos

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestVotesWithoutABallotAreNoFindings(t *testing.T) {
	var f findings
	f.merge(Votes{First: 1 << 20, Entries: []Entry{{}}})
	require.Empty(t, f.votes)
}
