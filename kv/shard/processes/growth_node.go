package processes

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/kv/shard/workload"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

const (
	// nodeCount is the number of founders.
	nodeCount = 3
	factor    = 3
	// orderMark begins a request that is an order.
	orderMark = "!"
)

// order is an operator's request. An empty one only returns the holdings.
type order struct {
	Members            []cluster.Member
	Split, Merge, Move string
	To                 []machine.NodeID
	Count              bool
}

// holdings is the response to an order.
type holdings struct {
	Node   machine.NodeID
	Layout shard.Layout
	// Keys has the number of keys of each replica, by shard.
	Keys map[int]int
	// Total is the number of keys in the store, if the order asked for it.
	Total uint64
}

var growing = processtest.Register("growing shards", func(s *processtest.Settings) (processtest.Node, error) {
	c := configOf(s)
	c.ReplicationFactor, c.ShardBytes = factor, 32<<10
	if c.Join = s.ID > nodeCount; !c.Join {
		maps.DeleteFunc(c.Peers, func(id machine.NodeID, _ string) bool { return id > nodeCount })
	}
	store, err := cluster.Start(context.Background(), c)
	return &operated{Store: store, id: s.ID}, err
})

func configOf(s *processtest.Settings) cluster.Config {
	return cluster.Config{
		Config: replicated.Config{
			ID: s.ID, Cluster: "tenet verify", Listen: s.Listen, Peers: s.Peers, Folder: s.Folder, Network: s.Network, Logger: s.Logger,
			ElectionTimeout: 200 * time.Millisecond, SnapshotBytes: 16 << 10, SegmentBytes: 64 << 10, // so that nodes start from snapshots
		},
		Splits: workload.Splits(), TxnTimeout: 400 * time.Millisecond,
	}
}

// operated is a node that serves the workloads and takes orders.
type operated struct {
	*cluster.Store
	id       machine.NodeID
	changing sync.Mutex
}

// Ask implements processtest.Node.
func (n *operated) Ask(ctx context.Context, request string) (string, error) {
	text, orders := strings.CutPrefix(request, orderMark)
	if !orders {
		return n.serve(ctx, request)
	}
	var o order
	if err := json.Unmarshal([]byte(text), &o); err != nil {
		return "", err
	}
	h := holdings{Node: n.id, Keys: map[int]int{}}
	if err := n.execute(ctx, &o, &h); err != nil {
		return "", err
	}
	h.Layout = n.Shards().Layout()
	for _, r := range n.Shards().Replicas() {
		h.Keys[r.Shard] = r.Keys
	}
	b, err := json.Marshal(h)
	return string(b), err
}

func (n *operated) execute(ctx context.Context, o *order, h *holdings) error {
	switch {
	case o.Members != nil:
		// A change may take longer than a request. Its retries wait for it.
		n.changing.Lock()
		defer n.changing.Unlock()
		if err := ctx.Err(); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), processtest.HealTime/2)
		defer cancel()
		return n.Change(ctx, o.Members...)
	case o.Split != "":
		return n.Shards().Split(ctx, o.Split)
	case o.Merge != "":
		return n.Shards().Merge(ctx, o.Merge)
	case o.Move != "":
		return n.Shards().Move(ctx, o.Move, o.To...)
	case o.Count:
		a, err := n.Get(ctx, kv.Op{Kind: kv.KindGet, Span: kv.Prefix(""), Without: kv.WithoutPairs}, 0)
		if err == nil {
			h.Total = a.Results[0].Count
		}
		return err
	}
	return nil
}

func (n *operated) serve(ctx context.Context, request string) (string, error) {
	answer, err := workload.Serve(ctx, n.Store, request)
	if err != nil && !errors.Is(err, replicated.ErrUnknown) {
		err = faultrun.NoEffect(err)
	}
	return answer, err
}
