package replicatedtest_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated"
	"github.com/tenet-go/tenet/rsm/replog"
)

// keepingLog stores a short log as release dd5ee4ed does: all of it stays beside a
// snapshot.
type keepingLog struct{ replog.Protocol }

func (l keepingLog) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	return keepingNode{l.Protocol.Recover(id, storage, out).(replog.Node)}
}

type keepingNode struct{ replog.Node }

func (n keepingNode) Step(in machine.Input, out *machine.Output) {
	n.Node.Step(in, out)
	for i, record := range out.Records {
		switch r := record.(type) {
		case raft.Compact:
			out.Records[i] = raft.Compact{Snapshot: r.Snapshot}
		case multipaxos.Compact:
			out.Records[i] = multipaxos.Compact{Snapshot: r.Snapshot}
		}
	}
}

// One deploy brings both the fix and this release of Tenet.
func TestNewNodeAfterACompactionOfAnEarlierRelease(t *testing.T) {
	onShelves(t, func(t *testing.T, s *shelves) {
		current := s.log
		s.log = func(c replicated.LogConfig) (replog.Protocol, error) {
			log, err := current(c)
			return keepingLog{log}, err
		}
		s.deploy(shelfBuild{}, founders...)
		s.oversell()
		for _, id := range founders {
			require.NoError(t, s.Node(id).Compact())
		}

		s.log = current
		s.deploy(shelfBuild{fixed: true}, founders...)
		s.requireRestored(7, s.add(s.Join()))
	}, changeableLogs)
}
