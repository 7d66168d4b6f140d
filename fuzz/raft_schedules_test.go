package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
)

// FuzzRaftSchedules takes any bytes as a schedule of three Raft nodes, with
// pre-vote and check-quorum, proposals that are tried again, reads, snapshots,
// crashes of any node, and an unreliable network. Each step is checked against
// the properties of rafttest.
func FuzzRaftSchedules(f *testing.F) {
	system, err := raftmodel.System(raftmodel.Config{
		Nodes: 3, MaxTerm: 4, PreVote: raftmodel.First(2), CheckQuorum: raftmodel.First(3), Heartbeats: true, LeaderTimeouts: true,
		Commands: 3, Attempts: 2, Reads: 2, MaxRounds: 4, Snapshotting: raftmodel.First(3), MaxInflight: 2, MaxEntries: 2, Crashes: 2,
	})
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}
