package handover_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated/internal/fake"
	"github.com/tenet-go/tenet/replicated/internal/handover"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Node 1 has applied 20 of 100 entries. Node 4 is a learner, and node 5 is down.
func TestToFaster(t *testing.T) {
	members := []replog.Member{{ID: 1}, {ID: 2}, {ID: 3}, {ID: 4, Kind: replog.Learner}, {ID: 5}}
	for name, test := range map[string]struct {
		applied map[machine.NodeID]uint64
		want    []machine.NodeID
	}{
		"the fastest voter":     {map[machine.NodeID]uint64{2: 70, 3: 90}, []machine.NodeID{3}},
		"half of the backlog":   {map[machine.NodeID]uint64{2: 60}, []machine.NodeID{2}},
		"almost as slow":        {map[machine.NodeID]uint64{2: 59}, nil},
		"only unsuitable nodes": {map[machine.NodeID]uint64{4: 100, 5: 100}, nil},
	} {
		n := fake.NewNode()
		n.Elect(1, 1, members...)
		var transfers []machine.NodeID
		handover.New(nil, handover.Config{
			Views:  n.Views,
			Peers:  fake.Host{5: {}},
			Logger: fake.Logger,
			Transfer: func(_ context.Context, to machine.NodeID) (replog.Answer, error) {
				transfers = append(transfers, to)
				return replog.Answer{}, nil
			},
			Applied:   func() uint64 { return 20 },
			AppliedBy: func(id machine.NodeID) uint64 { return test.applied[id] },
		}).ToFaster(t.Context(), 100)
		require.Equal(t, test.want, transfers, name)
	}
}
