// Package group runs a node of package eventual on a host: a key-value store
// that needs no leader, and can take writes while it is cut off.
//
//	h, err := host.Open(host.Config{ID: 1, Cluster: "shop", Dir: "data", Listen: ":7001", Peers: peers})
//	store, err := group.Start(h, group.Config{})
//	cart, err := store.Read(ctx, "carts/ann")
//	err = store.Write(ctx, kv.Write{Key: "carts/ann", Value: "milk", Context: cart.Context})
//	err = h.Close()
//
// A [Store] is a kv.Weak, on which package kv builds typed maps.
// docs/eventual.md says what it promises.
//
//   - config.go: the settings, and Start;
//   - store.go: reads and writes; context.go: their contexts; keys.go: Keys;
//   - calls.go: requests that wait; note.go: what nodes tell each other beside the
//     packets of their machines;
//   - peers.go: heartbeats and suspicion; change.go: adding and removing nodes.
package group
