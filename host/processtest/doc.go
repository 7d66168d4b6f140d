// Package processtest runs the nodes of a cluster as real processes and injects
// faults, for protocol authors. Each node has a data directory on a real disk,
// and the nodes are connected by TCP. The caller provides the nodes' program,
// the clients and the checks. Package faulttest runs any executable on the same
// process and network layers, with ready workloads.
//
// [Run] starts the running executable once for each node. So its main function,
// or TestMain, must begin with a call of [Main], which in those processes runs a
// program that was given to [Register]. A node serves requests from its parent
// process ([Member.Ask]), and exits with it.
//
// # Faults
//
// Processes are killed and restarted, singly or all at once. They are paused,
// run out of disk space, and go through rolling restarts. Connections between
// nodes pass through proxies, which block them in one or both directions, or
// delay them. A seed determines the times and targets of faults. Their effects
// depend on timing, so a seed does not reproduce a run exactly.
//
// A node's disk buffers writes in memory until they are synced. So killing the
// process is like a power failure: unsynced writes are lost or torn. Creating,
// renaming and removing files takes effect at once.
//
// # Checks
//
//   - No node exits unexpectedly, unless its disk is full.
//   - A node restarts from the data directory that it left.
//
// The caller checks everything else, and reports with [Cluster.Violate]. All
// timeouts are generous, to distinguish a stuck cluster from a slow one.
package processtest
