// Package shard has strictly serializable transactions over several replicated
// logs, each of which holds a range of keys: a shard. Users reach it by package
// kv/shard/client. docs/shard.md is the manual.
//
// A [State] is the replicated state of one shard. A [Driver] makes the decisions
// for one transaction. Both are pure, and neither reads a clock.
//
// # Commit
//
// An attempt reads without locks, and each read checks those before it. If all its
// keys are in one shard, one [Commit] checks them again and writes. Otherwise the
// first shard that is written is the transaction's home. The others [Prepare]:
// they check, lock and vote. Then the home checks, decides and writes in one
// Commit. The coordinators and participants are those of package twopc, inside
// the states. Anybody can carry their messages: see [Errand].
//
// # Contention
//
// A transaction whose attempt has failed claims its keys. Claims are served by
// wound-wait: see [Claimed].
//
// # Eras
//
// A view whose attempt has failed reads a snapshot. Each shard is in an era, and a
// transaction belongs to the latest era in which one of its parts was admitted.
// The view brings all shards to the next era, and reads what the earlier ones have
// written. No transaction depends on one of a later era, or begins after such a
// one has ended: a commit brings its shards to its era before it frees its locks,
// and a driver brings all shards to an era before it shows anything of it.
//
// # Files, in reading order
//
//   - splits.go, spans.go: which shard has a key; sets of keys
//   - command.go: what is said to a shard; encode.go, decode.go: as bytes
//   - state.go: [State], and its reads; claim.go; era.go
//   - branch.go: a shard as participant; home.go: as coordinator; machines.go: how
//     the machines of twopc run here; snapshot.go
//   - driver.go: what a [Driver] is asked; hear.go: what it makes of answers
package shard
