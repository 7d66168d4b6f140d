// Package raft implements Raft, which keeps copies of your state machine on
// several nodes. All nodes apply the same commands in the same order, and the
// cluster is available while a majority is up.
//
// Package [github.com/tenet-go/tenet/replicated] runs it on a disk and a
// network (error checks omitted):
//
//	import "github.com/tenet-go/tenet/replicated"
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := replicated.Peers{1: "127.0.0.1:0"}
//	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
//	app := new(adder) // your rsm.StateMachine; this one adds numbers
//	node, err := replicated.Start(ctx, app, config)
//
//	sum, err := node.Do(ctx, "5") // applied once, on every node
//	fmt.Println(sum) // 5
//	err = node.Read(ctx, func() { fmt.Println(app.State) }) // linearizable
//	err = node.Shutdown(ctx)
//
// The complete program is [ExampleStart].
//
// # The core
//
// This package is the core of the algorithm, for protocol authors who bring
// their own storage and network. It is a pure state machine without I/O, clocks
// or goroutines. [Protocol] creates a [Node] for each member, and package
// machine describes how a host drives it. [examples/ownhost] is a complete host.
//
// The implementation follows Ongaro and Ousterhout, "In Search of an
// Understandable Consensus Algorithm" (2014, cited as "Raft"), and Ongaro's
// thesis, "Consensus: Bridging Theory and Practice" (2014, "thesis"). It has
// pre-vote, check-quorum, snapshots, joint consensus, ReadIndex and lease
// reads, witnesses, and quiet groups.
//
// # Proposals
//
// A client submits [Propose] to the leader, which appends the command to its
// log. At the next Flush, the leader writes all new entries in one [Append]
// record and sends them to the followers in parallel. An entry is committed
// once it is durable on a quorum. [ApplyEntries] then delivers it to the
// application on every node. On the leader it also lists the requests that the
// host must respond to.
//
// A proposal fails with [NotApplied] if another entry was committed at its
// index, and with [Unknown] if a snapshot has replaced that part of the log. A
// crashed node does not respond, so clients retry. Package rsm makes a retried
// command take effect only once.
//
// # Limits
//
// Byzantine faults are not tolerated. A node that has lost storage must restart
// through [Protocol.Repair] or Config.Join. Lease reads need bounded clock
// drift.
//
// # Source
//
// Start with node.go, which dispatches inputs to handlers. Each handler is
// named after its action in spec/raft/Raft.tla, and package rafttest checks the
// code against that spec. [docs/internals/raft.md] maps features to files, and
// lists the host's duties and the differences from the paper.
//
// [docs/internals/raft.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/raft.md
// [examples/ownhost]: https://github.com/tenet-go/tenet/blob/main/examples/ownhost/README.md
// [ExampleStart]: https://github.com/tenet-go/tenet/blob/main/replicated/example_start_test.go
package raft
