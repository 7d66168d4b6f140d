// Package lock implements distributed locks: exclusive and shared locks,
// semaphores and leader election, granted in FIFO order. Each grant comes with
// a fencing [Token], with which a resource rejects a holder that has lost the
// lock.
//
// Start a node of the lock service, and take a lock (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		"github.com/tenet-go/tenet/lock"
//		lockclient "github.com/tenet-go/tenet/lock/client"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := tenet.Peers{1: "127.0.0.1:0"}
//	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
//	locks, err := tenet.StartLocks(ctx, config, lockclient.Config{})
//
//	held, err := locks.Lock(ctx, "nightly-report") // waits for its turn
//	// A paused holder can lose the lock, so the resource checks the token.
//	var guard lock.Guard
//	write := func(context.Context) error {
//		fmt.Println("writing the report")
//		return nil
//	}
//	err = held.Run(ctx, func(ctx context.Context) error { // unlocks at its end
//		return guard.DoContext(ctx, held.Token(), write)
//	})
//	err = locks.Shutdown(ctx)
//
// The complete program is [ExampleStartLocks_fencing].
//
// Package [github.com/tenet-go/tenet/lock/client] documents the calls. [Guard]
// protects a resource in the same process. For databases and HTTP services, use
// [github.com/tenet-go/tenet/lock/fence].
//
// # The core
//
// Besides [Guard] and [Token], which are for applications, this package holds
// the core of the service, for protocol authors.
//
// [Table] is the deterministic rsm.StateMachine. It reads no clock; commands
// advance its time. [Lease] computes how long a client may rely on its session.
// Mutual exclusion assumes bounded clock drift, but fencing does not.
//
// See [docs/build/lock.md], and the specification in spec/lock.
//
// [docs/build/lock.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/lock.md
// [ExampleStartLocks_fencing]: https://github.com/tenet-go/tenet/blob/main/example_services_test.go
package lock
