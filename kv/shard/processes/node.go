package processes

import (
	"context"
	"errors"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/kv/cluster"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/replicated"
)

// program is what the processes run.
var program = processtest.Register("shard", func(s *processtest.Settings) (processtest.Node, error) { return start(s) })

func start(s *processtest.Settings) (*node, error) {
	store, err := cluster.Start(context.Background(), configOf(s))
	return &node{store, store}, err
}

func configOf(s *processtest.Settings) cluster.Config {
	return cluster.Config{
		Config: replicated.Config{
			ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
			ElectionTimeout: 200 * time.Millisecond, SnapshotBytes: 16 << 10, SegmentBytes: 64 << 10, // so that nodes start from snapshots
		},
		Splits: workload.Splits(), TxnTimeout: 400 * time.Millisecond,
	}
}

// node is a node in its process.
type node struct {
	*cluster.Store
	// served is the store, unless a test has injected a bug.
	served workload.Store
}

// Ask implements processtest.Node.
func (n *node) Ask(ctx context.Context, request string) (string, error) {
	answer, err := workload.Serve(ctx, n.served, request)
	if err != nil && !errors.Is(err, replicated.ErrUnknown) {
		err = faultrun.NoEffect(err)
	}
	return answer, err
}
