package client

// ApplicationName implements rsm.Named. Package cluster uses the same name,
// because it can take over a data directory that this package created.
func (*replica) ApplicationName() string { return "kv/shard" }
