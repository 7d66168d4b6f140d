// Package shardtest has the models, properties and injected bugs of
// transactions across shards, for protocol authors; applications use
// [github.com/tenet-go/tenet/kv/shard/client].
//
// Clients may be slow or crash. The nodes run the real shard.State and
// shard.Driver, without logs and goroutines.
//
// [Evidence] returns everything that tenet verify checks. [System] builds a
// system from a [Config], to search, simulate or fuzz it in your own tests.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/shard.
package shardtest
