// Package discovery is service discovery and dynamic configuration on a
// key-value store, for applications. It works with the stores of kv/client and
// kv/cluster, and encodes values as JSON.
//
// A server registers itself, and a client keeps a pool of the registered
// servers:
//
//	r, err := discovery.Register(ctx, store, "api/a", balance.Backend{Address: "10.0.0.1:80"}, 5*time.Second)
//	stop, err := discovery.Feed(ctx, store, "api/", pool, func(err error) { log.Print(err) })
//
// [Follow] yields the values under a prefix, and [FollowValue] a single value,
// whenever they change. All three continue through compaction, failover and
// shard handoffs, and report values that they cannot decode.
//
// A follower that is partitioned from the store keeps its last view, and a
// server that has died stays registered until its lease expires. Combine
// discovery with the pool's health checks.
//
// The registrations of healthy servers expire if they are partitioned from the
// store. With [RegisterWithGrace] and [FeedWithProbe], clients keep using those
// that still respond, for a bounded time. For gRPC clients, the module
// balance/grpcbalance has a resolver.
//
// A follower starts over about 200 ms after an error of the store. If the store
// loses its majority for longer than the TTL, servers register again when it
// returns, and a key can be missing for a moment.
//
// After a restore or another init, a remote client's calls end with replicated.ErrReplaced.
// While some of the old addresses are silent, they report that error and keep
// trying.
//
// A registration costs one log entry for every third of its TTL. Each change
// costs a follower a copy of its map.
//
// See [docs/build/kv.md].
//
// [docs/build/kv.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/kv.md
package discovery
