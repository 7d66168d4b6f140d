// Package cluster runs a node of a sharded key-value store, for applications.
// The store offers strong, causal and eventual consistency, and transactions
// across shards.
//
//	store, err := cluster.Start(ctx, cluster.Config{
//		Config: node, // a replicated.Config
//		Splits: []string{"m"},
//	})
//
//	stock := kv.In[int](store, "stock/", kv.Strong)
//	carts := kv.In[Cart](store, "carts/", kv.Eventual).Merging(union)
//	comments := kv.In[string](store, "comments/", kv.Causal)
//
//	err = store.Txn(ctx, func(t *kv.Txn) error {
//		_, err := stock.In(t).Update(ctx, "apples", takeOne)
//		return err
//	})
//
// Transactions on strong keys are strictly serializable. Each consistency level
// has its own key space, and writes at different levels are not ordered.
//
// A node runs one replicated log per shard (kv/shard/client), a causal store
// (kv/causal/group) and an eventual store (kv/eventual/group). They all share
// one data directory and one port. All data is held in memory.
//
// [Dial] connects a client in another process. A node accepts such a client's
// causal and eventual writes only while it is in the ring that places the
// eventual keys. [Store.Backup] and [Restore] copy a whole store.
//
// See [docs/build/consistency.md] and [docs/operate/cluster.md].
//
// [docs/build/consistency.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/consistency.md
// [docs/operate/cluster.md]: https://github.com/tenet-go/tenet/blob/main/docs/operate/cluster.md
package cluster
