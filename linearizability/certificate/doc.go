// Package certificate verifies linearizability verdicts independently, for
// protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability]. It is small, and shares only the
// models with the engines, so a certified verdict does not depend on optimized
// code.
//
//   - [CheckOrder] and [CheckSequentialOrder] verify an order that proves a
//     history linearizable or sequentially consistent.
//   - [CheckWitness] verifies that a part of a history proves a violation,
//     using [BruteForce].
//   - [CheckPartition] verifies that the parts of a history are independent
//     objects.
//
// The package trusts the model and the history as it was read. Of the model it
// uses Decode, Step, AppendKey, the flag ReadOnly of actions, PartitionKey if
// there is one, and model.LeaveOut with the methods that it calls.
//
// For a Porcupine model, the search's memo of allowed steps is trusted too, and
// package internal/prefixproof takes the place of CheckWitness.
//
// Real time: an operation a is before an operation b if a.Return < b.Call, both
// as recorded in history.Operation. Intervals are closed, so operations that
// share a clock reading are concurrent. An operation of status Info never
// returns.
package certificate
