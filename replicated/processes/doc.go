// Package processes runs a replicated state machine as three real processes
// with mutual TLS, for Tenet's own tests. Package processtest injects faults,
// and the certificates and their certificate authority (CA) are rotated.
//
// [Run] starts the running executable once for each node. So its main function,
// or TestMain, must begin with a call of [Main], which runs a node in those
// processes.
//
// The checks are:
//
//   - The client history is linearizable: no acknowledged command is lost or
//     duplicated, and no read is stale. A read returns how many commands its replica
//     has applied. The lists in history.edn are rebuilt from that number and the
//     order that the replicas report.
//   - All replicas apply the same commands, and reach the same state.
//   - No node exits unexpectedly, unless its disk is full.
//   - A node restarts from the data directory that it left.
//   - After all faults heal, all nodes and clients are served.
//
// The timeouts of the last two are generous, to distinguish a stuck cluster from
// a slow one.
//
// Deprecated: This package exists only to test Tenet itself. To test your own
// servers under faults, use [github.com/tenet-go/tenet/faulttest].
package processes
