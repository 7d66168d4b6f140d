// Package recovery keeps a state machine available when a node fails, for
// applications. It offers four replication strategies behind one interface:
// [PrimaryBackup], [Chain], [Replay] and [Consensus].
//
// Call [Start] on each node (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet/recovery"
//		"github.com/tenet-go/tenet/replicated"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := replicated.Peers{1: "127.0.0.1:0"}
//	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
//	app := new(counter) // your rsm.StateMachine; this one counts commands
//	node, err := recovery.Start(ctx, recovery.Chain, app, config)
//
//	count, err := node.Do(ctx, "count")
//	fmt.Println(count) // 1
//	err = node.Shutdown(ctx)
//
// The complete program is [Example].
//
// Start returns a [replicated.Node], with the same sessions, reads, snapshots,
// clients and backups. Failure detection, failover and catch-up are automatic.
//
// With every strategy, acknowledged commands survive the loss of a minority of
// the nodes, and an isolated primary cannot acknowledge a command. All
// strategies need a majority of the nodes to make progress, and only Consensus
// supports membership changes. [docs/build/recovery.md] compares the costs of
// the strategies.
//
// [docs/build/recovery.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/recovery.md
// [Example]: https://github.com/tenet-go/tenet/blob/main/recovery/example_start_test.go
package recovery
