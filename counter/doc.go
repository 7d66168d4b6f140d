// Package counter implements a replicated counter that works during partitions.
// Every replica accepts updates. Once replicas can communicate, they converge
// on a value that counts each update exactly once.
//
// Start a node of a counter, and add to it (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		countergroup "github.com/tenet-go/tenet/counter/group"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := tenet.Peers{1: "127.0.0.1:0"}
//	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
//	likes, err := tenet.StartCounter(ctx, config, countergroup.Config{})
//
//	err = likes.Add(ctx, 2) // needs no other node
//	n, err := likes.Value(ctx)
//	fmt.Println(n) // 2
//	err = likes.Shutdown(ctx)
//
// The complete program is [ExampleStartCounter].
//
// Package [github.com/tenet-go/tenet/counter/group] documents the calls. For
// many counters by name, use [github.com/tenet-go/tenet/counter/named/group].
//
// # The core
//
// This package is the counter as a CRDT without I/O, for protocol authors who
// bring their own storage and network:
//
//	c := counter.New(counter.Replica{Node: 1, Incarnation: 3})
//	err := c.Add(5)
//	value, err := c.Value()
//	send(c.Delta()) // to peers, which call Merge
//
// [Counter] is an in-memory replica; the caller stores and sends its deltas.
// [Node] is a state machine (see package machine) that logs its updates and
// gossips with its peers. Its specification is spec/counter/Counter.tla.
//
// With the [Bounded] option the value never goes below zero, which suits stock,
// seats and quotas. Each replica holds part of the value as its rights, and can
// decrement by at most that amount. Replicas can transfer rights to each other.
//
// # How it works
//
// Each replica owns a [Share], its contribution to the value. The share's
// version increases with every change. Merging keeps the latest version of each
// share, so messages may be lost, duplicated or reordered (Shapiro et al.,
// "Conflict-free Replicated Data Types", 2011; Almeida et al., "Delta State
// Replicated Data Types", 2018). A replica sends a [Digest] of the versions
// that it knows and receives a [Delta] with any later versions.
//
// A retiring replica closes its share and names another replica as its heir.
// The heir adds the closed share's total to its own share and records the
// retirement, both in one new version. Any replica that has this version
// discards the retired share, even if a peer sends that share again. Retirement
// needs no clocks and no synchronous communication.
//
// # Limits
//
// Reads may be stale; for linearizable reads, use a replicated state machine.
// There is no access control. See [docs/build/counter.md].
//
// [docs/build/counter.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/counter.md
// [ExampleStartCounter]: https://github.com/tenet-go/tenet/blob/main/example_services_test.go
package counter
