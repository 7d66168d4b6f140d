package client

// ApplicationName implements rsm.Named. Package cluster uses the same name, since
// it can take over the data directory of shards.
func (*replica) ApplicationName() string { return "kv/shard" }
