// Package gossip tells the processes of a cluster which of them are running, for
// applications. It needs one UDP port and no disk.
//
//	node, err := gossip.Start(gossip.Config{Name: "cache-1", Keys: keys, Seeds: []string{"cache.internal:7946"}})
//	...
//	defer node.Shutdown(context.Background())
//	for event := range node.Events(ctx) {
//		fmt.Println(event.Name, event.Change, event.Meta)
//	}
//
// Members have names and metadata, and can broadcast small messages. They detect
// failures with the SWIM probes of package detector. A killed process is detected
// sooner than a silent host, because its closed port shows that it has not merely
// stalled.
//
// If the seeds come from service discovery, pass them to [Node.SetSeeds] when
// they change. [Node.Join] reports whether one was reached.
//
// # Limits
//
// A member that is reported as failed may be stalled or partitioned, and then joins
// again. Do not rely on this package to keep two processes from writing at the same
// time. Members are trusted, and without [Config.Keys] anybody who reaches the port
// can become one.
//
// A member uses two goroutines, and up to 9 more for DNS and for checking
// suspects. It queues at most 256 broadcasts, and tracks at most 16,384 members,
// including those that departed in the last 30 s. The first byte of a datagram
// has the version of the wire format.
//
// # Monitoring
//
// In its first 15 s, a member logs no warning about its seeds, which may start
// later. Its metrics are tenet_node_running, tenet_node_problems, and these with
// the prefix tenet_gossip_:
//
//   - members, suspects: the length of [Node.Members]; how many are suspected.
//   - failures_total: Failed events.
//   - datagrams_sent_total, datagrams_received_total, sent_bytes_total,
//     received_bytes_total: traffic, without UDP headers.
//   - datagrams_unsent_total: socket errors.
//   - datagrams_unreadable_total: datagrams with another key, label or format.
//   - broadcasts_queued: broadcasts that wait to be sent or forwarded.
//   - broadcasts_rejected_total: calls that returned [ErrBusy].
//   - broadcasts_dropped_total: broadcasts that were not read in time.
//
// The manual is [docs/build/gossip.md].
//
// [docs/build/gossip.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/gossip.md
package gossip
