// Package group runs many durable counters by name, without a leader, for
// applications.
//
//	counters, err := tenet.StartCounters(ctx, node, group.Config{})
//	views, err := counters.Add(ctx, group.Key{Name: "views/home"}, 1)
//
//	lamps := group.Key{Name: "lamps", Bounded: true}
//	left, err := counters.Add(ctx, lamps, -11) // or ErrSoldOut
//
// Every node accepts updates of an unbounded counter, even while partitioned, and
// all nodes converge on a value that counts each update once. A bounded counter
// never goes below zero. Its updates need one other node, and no majority.
//
// Reads are local, and may be stale. Every node holds all counters in memory.
// Programs outside the group use a [Client]. See [docs/build/counter.md].
//
// [docs/build/counter.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/counter.md
package group
