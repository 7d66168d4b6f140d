package cluster

import (
	"flag"

	"github.com/tenet-go/tenet/replicated"
)

// Flags registers the flags of [replicated.Flags], and -replication-factor,
// -zone, -region, -leader-region, -shard-bytes and -shard-load. After the flag set
// is parsed, the returned function builds a Config from them.
func Flags(set *flag.FlagSet) func() Config {
	var c Config
	node := replicated.Flags(set)
	set.IntVar(&c.ReplicationFactor, "replication-factor", 0, "`number` of nodes that hold each strong key (default all, in fixed shards)")
	set.StringVar(&c.Zone, "zone", "", "`name` of this node's zone")
	set.StringVar(&c.Region, "region", "", "`name` of this node's region")
	set.StringVar(&c.LeaderRegion, "leader-region", "", "`name` of the region that should have the leaders")
	set.Int64Var(&c.ShardBytes, "shard-bytes", 0, "size in `bytes` above which a shard splits; -1 turns splits by size, and all merges, off (default 32 MiB)")
	set.Float64Var(&c.ShardLoad, "shard-load", 0, "`requests` a second above which a shard splits (default none)")
	return func() Config {
		c.Config = *node
		return c
	}
}
