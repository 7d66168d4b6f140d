// Package client runs a sharded key-value store with strictly serializable
// transactions, for applications.
//
// On each node:
//
//	server, err := replicated.Open(config)
//	store, err := client.Start(ctx, server, client.Config{Splits: []string{"m"}})
//
//	err = store.Txn(ctx, func(t *kv.Txn) error {
//		value, err := t.Value(ctx, "ann")
//		if err != nil {
//			return err
//		}
//		return t.Put("zoe", value)
//	})
//
// Each shard is a key range with its own replicated log. A transaction function
// may run several times, so it must have no side effects except through t.
//
// All data is held in memory. By default every node stores every shard. With a
// [Placement], shards split, merge and move, and each is on a few of the nodes.
// [Dial] connects a client in another process. See [docs/build/shard.md] and
// [docs/operate/placement.md].
//
// [docs/build/shard.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/shard.md
// [docs/operate/placement.md]: https://github.com/tenet-go/tenet/blob/main/docs/operate/placement.md
package client
