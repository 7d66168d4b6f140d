package client

import (
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/kv/shard"
)

// The defaults and limits of a [Config].
const (
	DefaultShardBytes    = 32 << 20
	DefaultDeadAfter     = 5 * time.Minute
	MaxReplicationFactor = 15
)

// Config configures the shards of a store.
type Config struct {
	// Splits are the shard boundaries, in ascending order. {"m"} creates one
	// shard for the keys before "m" and one for the rest. Splits must be the same
	// on all nodes and cannot be changed. The placement policy adds boundaries,
	// but never removes these.
	Splits []string
	// FirstGroup is the group ID of the first shard; 0 means 1. The other shards
	// use the consecutive IDs after it. FirstGroup must be the same on all nodes.
	// A store with a ReplicationFactor uses shard.MaxNumber IDs, and must be the
	// only user of replicated.Server.Create.
	FirstGroup uint64
	// Timeout is how long an unresponsive transaction may hold locks or claims
	// (the key reservations of a retry) before this node resolves the transaction;
	// 0 means 2 s. Keep Timeout well above the latency of two log writes, or
	// transaction attempts fail needlessly. Safety does not depend on it.
	Timeout time.Duration
	// Placement is ignored while no node has ever set its ReplicationFactor.
	Placement
}

// Placement configures how shards are spread over the nodes. Except for Zone and
// Region, set the same values on all nodes. See [docs/operate/placement.md].
//
// A node whose disk hangs, or that cannot reach the leader of the shard map,
// loses its replicas after DeadAfter. If one replica stops or cannot be
// created, a handoff gives its shard new replicas after that time. While the
// shard map has no majority, no handoff begins or ends. If nodes restart at new
// addresses, a remote client needs one address that still works.
//
// [docs/operate/placement.md]: https://github.com/tenet-go/tenet/blob/main/docs/operate/placement.md
type Placement struct {
	// ReplicationFactor is the number of nodes that hold each strong key. With 0,
	// the store is static: it has the shards of Splits, each on all nodes. Any
	// other value ends that for ever, once all nodes run a version that supports
	// it. Then shards split, merge and move by themselves. A new value takes
	// effect when all running nodes that set one agree.
	ReplicationFactor int
	// Zone and Region are this node's failure domains. The replicas of a shard
	// are spread over regions, and then over zones.
	Zone, Region string
	// LeaderRegion, if it is not empty, is where the leaders should be.
	LeaderRegion string
	// ShardBytes is the size above which a shard splits, counted as in kv.Limits
	// but without history; 0 means 32 MiB. With a negative value, size causes
	// neither splits nor merges.
	ShardBytes int64
	// ShardLoad, unless it is 0, is the number of requests a second above which a
	// shard splits.
	ShardLoad float64
	// DeadAfter is how long a node may be unreachable before its replicas are
	// replaced; 0 means 5 minutes. Keep it well above the time of a reboot.
	DeadAfter time.Duration
}

// Check returns an error that lists what is wrong with the configuration.
func (c Config) Check() error {
	wrong := []error{shard.Splits(c.Splits).Check()}
	if c.Timeout != 0 && c.Timeout < time.Millisecond {
		wrong = append(wrong, fmt.Errorf("the Timeout is %v, expected 0 or at least 1ms", c.Timeout))
	}
	return errors.Join(append(wrong, c.Placement.Check())...)
}

// Check returns an error that lists what is wrong with the settings.
func (p Placement) Check() error {
	var wrong []error
	if p.ReplicationFactor < 0 || p.ReplicationFactor > MaxReplicationFactor {
		wrong = append(wrong, fmt.Errorf("ReplicationFactor is %d, expected 0 to %d", p.ReplicationFactor, MaxReplicationFactor))
	}
	if longest := max(len(p.Zone), len(p.Region), len(p.LeaderRegion)); longest > 256 {
		wrong = append(wrong, fmt.Errorf("the name of a zone or region has %d bytes, expected at most 256", longest))
	}
	if !(p.ShardLoad >= 0) {
		wrong = append(wrong, fmt.Errorf("ShardLoad is %v, expected 0 or more", p.ShardLoad))
	}
	if p.DeadAfter < 0 {
		wrong = append(wrong, fmt.Errorf("the time after which a node is dead is %v, expected 0 or more", p.DeadAfter))
	}
	return errors.Join(wrong...)
}
