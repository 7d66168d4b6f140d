package proposal_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/replicated/internal/shared"
	"github.com/tenet-go/tenet/rsm"
)

func TestWithTimeChangesOnlyTheTime(t *testing.T) {
	kinds := func(now uint64) []rsm.Entry {
		c := rsm.Command{Session: 1, Seq: 3, Acknowledged: 1, Now: now, Data: "\x01a"}
		return []rsm.Entry{rsm.Register{Now: now}, c, proposal.Reference{Command: c}, shared.Entry{Command: c, Follows: 2, Part: 1}}
	}
	for i, e := range kinds(9) {
		entry, ok := proposal.WithTime(e, 5)
		require.True(t, ok)
		decoded, err := proposal.Decode(entry)
		require.NoError(t, err)
		require.Equal(t, kinds(5)[i], decoded)
	}

	_, ok := proposal.WithTime(rsm.RequireVersion{Version: 1}, 5)
	require.False(t, ok)
}
