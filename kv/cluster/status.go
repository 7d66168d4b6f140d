package cluster

import (
	"context"
	"fmt"

	"github.com/tenet-go/tenet/internal/rpc"
	"github.com/tenet-go/tenet/internal/sched"
	shard "github.com/tenet-go/tenet/kv/shard/client"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/replicated"
)

// Status is one node's view of the store. It can be marshaled as JSON.
type Status struct {
	// ID, Zone and Region are those of the node's Config.
	ID     machine.NodeID `json:"id"`
	Zone   string         `json:"zone,omitempty"`
	Region string         `json:"region,omitempty"`
	// Members has the addresses of the store's nodes.
	Members replicated.Peers `json:"members"`
	// MapVersion, ReplicationFactor, Handoffs and Shards are as in [shard.Layout].
	MapVersion        uint64        `json:"map_version"`
	ReplicationFactor int           `json:"replication_factor"`
	Handoffs          int           `json:"handoffs"`
	Shards            []ShardStatus `json:"shards"`
	// Replicas are those on this node, including the sources and targets of
	// handoffs.
	Replicas []ReplicaStatus `json:"replicas"`
}

// ShardStatus is an entry of the map.
type ShardStatus struct {
	Number int `json:"number"`
	// Start is the shard's lower bound. The next shard's is its upper bound.
	Start []byte `json:"start"`
	// Nodes hold the replicas.
	Nodes []machine.NodeID `json:"nodes"`
}

// ReplicaStatus describes a replica, like [shard.Replica].
type ReplicaStatus struct {
	Shard int    `json:"shard"`
	Phase string `json:"phase"`
	// Leader is the shard's leader, or 0 if the replica knows none.
	Leader machine.NodeID `json:"leader"`
	Keys   int            `json:"keys"`
	Bytes  uint64         `json:"bytes"`
}

// Status returns this node's view. It needs no other node, and scans the node's
// strong keys.
func (s *Store) Status() Status {
	l := s.shards.Layout()
	status := Status{ID: s.id, Zone: s.zone, Region: s.region, Members: replicated.Peers{}, MapVersion: l.Version, ReplicationFactor: l.ReplicationFactor, Handoffs: l.Handoffs}
	for _, m := range l.Members {
		status.Members[m.ID] = m.Address
	}
	for _, sh := range l.Shards {
		if sh.Nodes == nil {
			sh.Nodes = status.Members.IDs()
		}
		status.Shards = append(status.Shards, ShardStatus{sh.Number, []byte(sh.Span.Key), sh.Nodes})
	}
	for _, r := range s.shards.Replicas() {
		status.Replicas = append(status.Replicas, replicaStatus(r))
	}
	return status
}

func replicaStatus(r shard.Replica) ReplicaStatus {
	leader, _ := r.Node.Leader()
	return ReplicaStatus{r.Shard, r.Phase.String(), leader, r.Keys, r.Bytes}
}

// FetchStatus returns the [Status] of the node at address.
func FetchStatus(ctx context.Context, address string, c replicated.ClientConfig) (status Status, err error) {
	client := &Client{rt: sched.Of(c.Network), calls: rpc.NewClient(rpc.Config{Cluster: c.Cluster, Kind: callKind, TLS: c.TLS, Network: c.Network})}
	defer client.calls.Close()
	r, err := client.callAt(ctx, address, callStatus, arguments{}.encode())
	if err == nil {
		err = readJSON(r, &status)
	}
	if err != nil {
		return Status{}, fmt.Errorf("cluster: status of the node at %s: %w", address, err)
	}
	return status, nil
}
