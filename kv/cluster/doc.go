// Package cluster runs one node of a store in which each use chooses its
// consistency, with transactions across shards.
//
//	store, err := cluster.Start(ctx, cluster.Config{Config: node, Splits: []string{"m"}}) // node: a replicated.Config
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
// A node has one data folder and one port. On them run a replicated log for each
// shard (kv/shard/client), and the stores kv/causal/group and kv/eventual/group.
// docs/consistency.md is the manual.
//
// # Files, in reading order
//
//   - store.go: from [Start] to Close
//   - members.go: other nodes, while the store runs
//   - http.go: sessions that travel in a header
package cluster
