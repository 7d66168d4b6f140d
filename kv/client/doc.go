// Package client runs and accesses a replicated key-value store, for
// applications.
//
// On each node:
//
//	service := client.NewService()
//	node, err := replicated.Start(ctx, service, config)
//	store := client.New(service.At(node))
//
// From outside the cluster:
//
//	conn, err := replicated.Dial(ctx, addresses, replicated.ClientConfig{})
//	store := client.New(conn)
//
// In both cases, [kv.In] gives typed access:
//
//	users := kv.In[User](store, "users/")
//	revision, err := users.Put(ctx, "ann", User{Name: "Ann"})
//
// Reads and transactions are linearizable, and watches deliver every revision
// in order. A write that fails with replicated.ErrUnknown may still take
// effect. Every node holds all keys in memory.
//
// See [docs/build/kv.md].
//
// [docs/build/kv.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/kv.md
package client
