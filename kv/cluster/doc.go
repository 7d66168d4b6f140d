// Package cluster runs a node of a key-value store with strong, causal and
// eventual keys and cross-shard transactions, for applications.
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
// A node has one data directory and one port, shared by a replicated log for
// each shard (kv/shard/client), the causal store (kv/causal/group) and the
// eventual store (kv/eventual/group). Clients run in the nodes' processes, all
// data is held in memory, and there are no backups.
//
// See docs/consistency.md.
package cluster
