// Package bench compares three-node replicated state machines that store their
// data on disk, for Tenet's own tests. README.md has the method and the results.
//
//   - cluster.go: what a system must provide for the benchmarks
//   - store.go: the application that is replicated
//   - tenet.go, hashicorp.go, dragonboat.go, etcd.go: the systems
//   - compacting.go: snapshots of the peers, as often as Tenet takes them
//   - floor.go: only the work that every system has for a command
//   - network.go: addresses and network delay
//   - load.go, stream.go: concurrent clients, and one that keeps an order
//   - disk.go: data directories, and the bytes written to their devices
package bench
