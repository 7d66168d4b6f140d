//go:build extended

package replicated

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/proposal"
	"github.com/tenet-go/tenet/rsm/replog"
)

// prefixing is a custom log that wraps Raft.
type prefixing struct {
	replog.Protocol
	prefix string
}

func (p prefixing) Propose(data string) machine.Op { return raft.Propose{Data: p.prefix + data} }

func TestALogThatRewritesProposalsSeesEachEntry(t *testing.T) {
	_, limit := batchProposer(prefixing{})
	require.Equal(t, proposal.MaxEntries, limit)
	propose, limit := batchProposer(prefixing{prefix: "p"})
	require.Equal(t, 1, limit)
	require.Equal(t, raft.Propose{Data: "pa"}, propose([]string{"a"}))
}
