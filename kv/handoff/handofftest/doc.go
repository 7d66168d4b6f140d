// Package handofftest has the models, properties and injected bugs of splitting,
// merging and moving shards, for Tenet's own tests.
//
// One machine holds a whole store: the real directory and the real shard.State
// of each shard, without logs and goroutines. It keeps every past copy of the
// directory and view of a shard, and offers each command that Directory.Step
// derives from any pair of them, forever. So commands are repeated, and arrive
// arbitrarily late.
//
// [Evidence] returns everything that tenet verify checks.
//
// Deprecated: This package exists only to test Tenet itself. To run its checks,
// use the command tenet verify handoff.
package handofftest
