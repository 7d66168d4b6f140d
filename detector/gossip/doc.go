// Package gossip tells the processes of a cluster which of them are running, for
// applications. It needs one UDP port and no disk.
//
//	node, err := gossip.Start(gossip.Config{Name: "cache-1", Seeds: []string{"cache.internal:7946"}})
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
// # Limits
//
// A member that is reported as failed may be stalled or partitioned, and then joins
// again. Do not rely on this package to keep two processes from writing at the same
// time. Members are trusted, and without [Config.Keys] anybody who reaches the port
// can become one.
//
// The manual is [docs/build/gossip.md].
//
// [docs/build/gossip.md]: https://github.com/tenet-go/tenet/blob/main/docs/build/gossip.md
package gossip
