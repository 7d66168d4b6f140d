// Package lock is the state machine of a lock service, for protocol authors;
// applications take locks with [github.com/tenet-go/tenet/lock/client].
//
// The service offers exclusive and shared locks, semaphores and leader
// election, granted in FIFO order. Each grant comes with a fencing [Token].
//
// Applications use this package for [Guard], which protects a resource in the
// same process from holders that have lost the lock:
//
//	var guard lock.Guard
//	err := guard.Do(held.Token(), write) // ErrOldToken if the token is stale
//
// For databases and HTTP services, use [github.com/tenet-go/tenet/lock/fence].
//
// [Table] is the deterministic rsm.StateMachine. It reads no clock; commands
// advance its time. [Lease] computes how long a client may rely on its session.
// Mutual exclusion assumes bounded clock drift, but fencing does not.
//
// See [docs/build/lock.md], and the specification in spec/lock.
//
// [docs/build/lock.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/lock.md
package lock
