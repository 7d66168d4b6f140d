// Package recovery keeps a state machine available when a node fails, for
// applications. It offers four replication strategies behind one interface:
// [PrimaryBackup], [Chain], [Replay] and [Consensus].
//
//	node, err := recovery.Start(ctx, recovery.Chain, app, replicated.Config{
//		ID: 1, Dir: "data/1", Peers: peers,
//	})
//	result, err := node.Do(ctx, command)
//
// The result is a [replicated.Node], with the same sessions, reads, snapshots,
// clients and backups. Failure detection, failover and catch-up are automatic.
//
// With every strategy, acknowledged commands survive the loss of a minority of
// the nodes, and an isolated primary cannot acknowledge a command. All
// strategies need a majority of the nodes to make progress, and only Consensus
// supports membership changes. [docs/build/recovery.md] compares the costs of
// the strategies.
//
// [docs/build/recovery.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/recovery.md
package recovery
