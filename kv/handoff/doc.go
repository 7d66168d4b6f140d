// Package handoff names the protocol by which shards split, merge and move, for
// Tenet's own tests; applications use [github.com/tenet-go/tenet/kv/cluster].
//
// It has no code. The commands of the shards are in
// [github.com/tenet-go/tenet/kv/shard], the directory and the choice of a
// shard's next step in kv/internal/directory, and the checks of both in
// [github.com/tenet-go/tenet/kv/handoff/handofftest]. See
// [docs/internals/handoff.md].
//
// Deprecated: This package exists only to test Tenet itself. For a store whose
// shards split, merge and move, use [github.com/tenet-go/tenet/kv/cluster].
//
// [docs/internals/handoff.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/handoff.md
package handoff
