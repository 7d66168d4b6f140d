//go:build extended

package replicatedtest_test

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm/replog"
)

// shortLogs keep few entries before a snapshot, and send it in small chunks.
var shortLogs = map[string]replicated.Log{
	"raft": func(c replicated.LogConfig) (replog.Protocol, error) {
		return raft.New(raft.Config{Voters: c.Nodes, PreVote: true, CheckQuorum: true, ElectionTimeout: c.ElectionTimeout, TrailingEntries: 4, ChunkBytes: 8})
	},
	"multipaxos": func(c replicated.LogConfig) (replog.Protocol, error) {
		nodes, err := quorum.Majority(c.Nodes...)
		if err != nil {
			return nil, err
		}
		return multipaxos.New(multipaxos.Config{Nodes: nodes, ElectionTimeout: c.ElectionTimeout, TrailingEntries: 4, ChunkBytes: 8})
	},
}

// The proportions are those of the defaults: a snapshot for each segment, and
// trailing entries that fill a quarter of one.
func TestTheLogStaysWithinFourSegments(t *testing.T) {
	const segment = 128 << 10
	for name, log := range shortLogs {
		t.Run(name, func(t *testing.T) {
			config := replicatedtest.Config{Nodes: 1, App: newCounter, Change: func(c *replicated.Config) {
				c.Log, c.SegmentBytes, c.SnapshotBytes = log, segment, segment
			}}
			replicatedtest.Run(t, config, func(t *testing.T, c *replicatedtest.Cluster) {
				var peak int64
				for range 300 {
					_, err := c.Node(1).Do(soon(t), strings.Repeat("0", segment/20))
					require.NoError(t, err)
					synctest.Wait()
					peak = max(peak, c.Disk(1).Used())
				}
				require.LessOrEqual(t, peak/segment, int64(4))
			})
		})
	}
}
