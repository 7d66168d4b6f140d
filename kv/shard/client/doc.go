// Package client runs a node of each shard of a store, and transactions on them.
//
//	server, err := replicated.Open(replicated.Config{...})      // at each node
//	store, err := client.Start(ctx, server, client.Config{Splits: []string{"m"}})
//
//	err = store.Txn(ctx, func(t *kv.Txn) error {
//		value, err := t.Value(ctx, "ann")
//		...
//		return t.Put("zoe", value)
//	})
//
// docs/shard.md is the manual.
//
// # Files, in reading order
//
//   - store.go: [Store], its start and its end
//   - txn.go: transactions as functions; drive.go: how requests are carried out
//   - strong.go: the store as a kv.Store; conditional.go: its transactions over
//     several shards
//   - replica.go: this node of one shard; help.go: for transactions whose drivers
//     have died
package client
