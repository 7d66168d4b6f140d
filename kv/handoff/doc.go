// Package handoff names the protocol by which shards split, merge and move, for
// Tenet's own tests; applications use [github.com/tenet-go/tenet/kv/cluster].
//
// It has no code. The commands of the shards are in
// [github.com/tenet-go/tenet/kv/shard], the directory and the choice of a
// shard's next step in kv/internal/directory, and the checks of both in
// [github.com/tenet-go/tenet/kv/handoff/handofftest]. See docs/internals/handoff.md.
package handoff
