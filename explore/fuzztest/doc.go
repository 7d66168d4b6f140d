// Package fuzztest connects an explore.System to go test -fuzz, for protocol
// authors. [Steps] is the usual way:
//
//	func FuzzSteps(f *testing.F) {
//		fuzztest.Steps(f, fuzztest.Target{System: newSystem})
//	}
//
// Its input chooses the system, and then steps such as "isolate the leader".
// [docs/check/fuzzing.md] has an example.
//
// [Fuzz] works on single events instead, and can check them against a spec.
// Each byte of the input selects one of the enabled events, or two bytes if
// there are more than 256; see [Run]. Steps are checked as in package
// rapidtest. [Encode] converts a run to bytes, so that saved schedules can seed
// the corpus.
//
// # The input of Steps
//
// The first four bytes feed the function choose of [Target.System]. The fifth
// selects a few kinds of step that the input favors. Each further byte is one
// step, so a mutation there changes that step and the operands of the next. The
// steps are:
//
//   - Requests: at the leader or at any node, with or without waiting for the
//     result.
//   - Elections: elect a node, with or without the last leader, and stop at once,
//     at its first result, or when all is quiet.
//   - Progress: deliver until quiet, until a result, for a few events, or between
//     two nodes; fire a timer; advance the clocks.
//   - Network: isolate a node, partition, hold messages back, deliver old ones,
//     let a node fall behind, heal.
//   - Disks: stall, crash and restart, crash before the next sync.
//
// An extended input, which half of the seeds are, begins with a mark of four bytes,
// four more bytes for choose, and a byte that selects the nodes that stay partitioned
// in the calm phase. A basic input follows, which may also have these steps:
//
//   - Time: let up to four timeouts pass; serve up to 16 requests while the clocks
//     advance.
//   - Faults that last until a step heals them: a node stays down, a disk stays
//     stalled, a link loses messages in one direction or in both.
//
// Nodes are counted from the leader. Without elections, that is the node with the
// latest request or timeout. A step skips the events that are not possible, such
// as a crash beyond the bound. A failure is shrunk first by steps, and then by
// events.
//
// Each run ends with a calm phase, which checks the liveness properties. See
// [Target.Timeouts].
//
// Besides new branches, the fuzzer keeps an input that reaches a new reachability
// goal, a new pair of consecutive actions at a node, or a new value of
// [Target.State]. These features share 4,096 coverage counters.
//
// [docs/check/fuzzing.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/fuzzing.md
package fuzztest
