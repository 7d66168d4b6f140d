// Package client provides distributed locks, semaphores and leader election
// with fencing tokens, for applications.
//
// On each node:
//
//	service := client.NewService()
//	node, err := replicated.Start(ctx, service, config)
//	locks, err := client.New(service.At(node), client.Config{})
//
// From outside the cluster:
//
//	conn, err := replicated.Dial(ctx, addresses, replicated.ClientConfig{})
//	locks, err := client.New(conn, client.Config{})
//
// To work under a lock:
//
//	held, err := locks.Lock(ctx, "orders/42")
//	err = held.Run(ctx, func(ctx context.Context) error { // unlocks at its end
//		return guard.DoContext(ctx, held.Token(), write) // a lock.Guard
//	})
//
// For an election, use [Locks.Lead] and [Locks.Observe].
//
// Locks are granted in FIFO order. [Held.Context] is canceled before another
// client can acquire the lock, provided that clock drift stays within
// Config.Drift. A paused process can still write after it has lost the lock, so
// the resource must check the fencing token with [lock.Guard] or package
// lock/fence.
//
// See [docs/build/lock.md].
//
// [docs/build/lock.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/lock.md
package client
