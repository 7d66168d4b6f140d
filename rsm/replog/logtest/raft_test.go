package logtest

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// newRaft returns the protocol of a cluster that is dense: small messages, small
// chunks, and leaders that sometimes refuse proposals.
func newRaft(nodes int) (replog.Protocol, error) {
	c := raft.Config{
		PreVote: true, CheckQuorum: true, MaxMessageBytes: 192, MaxInflightEntries: 16, MaxInflightBytes: 256, MaxUncommittedBytes: 256,
		ChunkBytes: 96, TrailingEntries: 4, ElectionTimeout: 200 * time.Millisecond,
	}
	for id := range raft.Index(nodes) {
		c.Voters = append(c.Voters, machine.NodeID(id+1))
	}
	if nodes == 0 {
		c.Join = 1
	}
	return raft.New(c)
}

func TestRaftIsAReplicatedLog(t *testing.T) {
	sample.Deep(t)
	Run(t, newRaft)
}

// usual returns the workload of three nodes that run Raft.
func usual(t *testing.T) Workload {
	t.Helper()
	log, err := newRaft(3)
	require.NoError(t, err)
	return Usual(log, 3)
}
