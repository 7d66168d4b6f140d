// Package host is the runtime that executes a machine.Machine on real disks,
// networks and clocks, for protocol authors; applications use
// [github.com/tenet-go/tenet/replicated] or another service built on it. It is
// independent of the protocol: Raft, two-phase commit and your own machines all
// run the same way.
//
//	h, err := host.Open(host.Config{
//		ID: 1, Cluster: "orders", Dir: "data/1", Listen: ":7001", Peers: peers, TLS: tls,
//	})
//	g, err := h.Recover(host.GroupConfig{ID: 1, Protocol: p, Codec: codec})
//	runner := host.NewRunner(g, 1024)
//	err = g.Start(runner)
//	result, err := runner.Do(ctx, host.Request{Op: op})
//
// A [Host] is one process of a cluster. It owns a data directory and the
// connections to its peers. A [Group] is one machine on a host. All groups
// share the write-ahead log and the connections.
//
// Each group has a goroutine that feeds inputs to the machine and executes its
// output. The goroutine passes the machine all pending inputs and then one
// Flush, so writes and messages are batched under load. The goroutine never
// blocks on the disk, the network or the application.
//
// # Guarantees
//
//   - An effect that depends on a batch of records is released only when the
//     batch is durable.
//   - A failed write stops the host, and [Host.Err] returns the cause. After a
//     restart, the machine recovers from its durable records.
//   - A write that only lacks space or a file descriptor waits, as if the disk had
//     stalled. Before that, [Host.Log] reports the log as full.
//   - A disk that stalls for [Config.StallTimeout] pauses all groups, as if the
//     process were stopped, so that other nodes can take over.
//   - The monotonic clock drives timers, and supplies the clock readings of a
//     machine.Clocked protocol.
//   - An empty node runs no machine until [Host.Init] has created its cluster. Only
//     nodes on loopback create it themselves.
//   - A node stops with [ErrTwoClusters] or [ErrRejected] if its peers show that
//     it does not belong to their cluster. [docs/operate/failures.md] has the
//     limits.
//   - A snapshot is durable before the records that refer to it.
//
// [docs/operate/failures.md]: https://github.com/tenet-go/tenet/blob/main/docs/operate/failures.md
package host
