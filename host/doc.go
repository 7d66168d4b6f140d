// Package host runs machines (package machine) on real disks, networks and
// clocks. It does not depend on a protocol: Raft, two-phase commit and your own
// machines run in the same way.
//
// A [Host] is one process of a cluster. It owns a data folder and the
// connections to its peers. A [Group] is one machine of it: many groups share
// one write-ahead log and one connection for each peer.
//
// Each group has a goroutine that gives the machine its inputs one after the
// other, and carries out what it asks for. All waiting inputs are stepped
// together, followed by one Flush. So under more load, each write and each
// message does more work. The goroutine never waits for a disk, a network or
// the application.
//
// # What a host guarantees
//
//   - An effect that names a batch leaves when the batch is durable.
//   - A write that fails stops the host: [Host.Err] says why. After a restart,
//     the machine recovers from what is durable.
//   - A disk that does not answer for [Config.StallTimeout] pauses all groups,
//     as if the process were stopped: others can take over, and a node whose
//     disk hangs does not lead.
//   - Timers follow the monotonic clock, and so do the readings that a
//     machine.Clocked protocol gets.
//   - Bytes of snapshots are durable before the records that name them.
//
// # Files, in reading order
//
//   - config.go: what a host needs to know; identity.go: whose data a folder has
//   - host.go: from Open to Close; connect.go: starting the transport
//   - peers.go, directory.go: who other nodes are, and where; join.go: new nodes
//   - create.go, repair.go: folders from backups, and after damage
//   - group.go: what applications do with a group; inbox.go: the inputs that
//     wait for it; runner.go: pending requests and their outcomes
//   - loop.go: the goroutine of a group; effects.go: effects that wait for the
//     disk; timers.go: the timers; lease.go: reads that need no step
//   - blobs.go: large data outside the log
//   - receive.go: what comes from the network
package host
