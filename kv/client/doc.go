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
// effect, but not after a read through the same store. Every node holds all keys
// in memory.
//
// # Memory
//
// Writing a snapshot neither doubles the memory nor stops commands, because the
// snapshot shares its data with the live store. A delete is never rejected for
// lack of space, although it adds to the history. After a large compaction, the
// following commands release the memory in small batches.
//
// # Rules
//
// Version 2 of a Service has the [kv.Rules] PacedExpiry and CleanRejections.
// A new cluster begins with it. An upgraded one activates it at the finalization.
//
// A state machine that embeds a Service has versions of its own. It can call
// [Service.SetRules] when one becomes active: nodes with different rules diverge. If it
// takes over the data of a plain Service, it needs version 2 and those two rules.
//
// See [docs/build/kv.md].
//
// [docs/build/kv.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/kv.md
package client
