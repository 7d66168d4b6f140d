// Package faulttest tests real servers under faults from go test, for
// applications in any language. It starts executables, runs a workload against
// them while it kills, pauses and partitions them, and checks the history.
//
//	faulttest.Check(t, faulttest.Config{
//		Nodes:    1,
//		Command:  func(n *faulttest.Node) []string { return []string{"mydb", "--port", n.Port("client")} },
//		Workload: faulttest.Register(connect),
//		Faults:   []faulttest.Fault{faulttest.Kill, faulttest.Pause},
//	})
//
// A run passes only if its history is valid, an operation has observed a write,
// no server has exited by itself, and every client succeeds after every fault.
// Otherwise it saves the history, the logs, and a page with the faults and
// latencies. Its [Report] says what each fault has tested. See
// [docs/check/real-servers.md].
//
// # Faults
//
// By default, a fault lasts until the system has reacted, within
// [Options.Failover]. [AtLeader] aims a fault at the leader, [Options.CustomFaults]
// adds your own, and [Options.Overlap] combines them.
//
//   - Repeats of a fault visit the nodes in turn. With Overlap, if the next
//     fault's target is already affected, the active faults heal first.
//   - Before and after each fault, every client must complete its share of
//     [Config.Operations], so a slow machine takes longer but skips nothing.
//   - After the reaction, a partition or a custom fault also lasts until the
//     target's clients have made eight more attempts, within Failover.
//   - A partition lasts at least until it has held back some traffic, unless it
//     begins during another fault.
//   - A proxy looks up which process has dialed, so a server can advertise one
//     address to all peers. If the dialer has closed its connection before that,
//     a partition holds the connection back even between two healthy nodes.
//
// # Clients
//
// Each [Workload] takes a function that connects a client to a node, and lists
// the methods that the client needs. [SQL] connects clients for all built-in
// workloads. [Custom] and [Porcupine] take your own operations and model.
//
//   - The system starts empty. Keys count from 0, and written values are positive.
//   - An error means that the outcome is unknown, unless it matches
//     [ErrNotApplied]. A client must not retry a write of unknown outcome.
//   - A call must return when its context ends.
//   - A client gets one call at a time. After an unknown outcome or repeated
//     errors, the client is closed if it is an [io.Closer], and replaced.
//
// # Limits
//
// A seed determines the order and the random targets of the faults, but not the
// servers' timing. A kill loses no data that has reached the operating system.
// Starting servers needs Linux or macOS, and [Partition] needs Linux.
//
// [Node.Port] picks a free port from 20000 to 31999. On Linux, the port is
// reserved while its server is killed.
//
// # Cleanup
//
// Each server runs under a supervisor, which stops it even if the test binary is
// killed. The supervisor is a second process of the test binary, in which some
// init functions run, but not TestMain. It sends SIGINT, and SIGKILL two seconds
// later. Then the server's temporary directory is removed.
//
// Signals go only to the supervisor's descendants. On macOS, children that leave
// the process group are not tracked. What a killed server has created elsewhere,
// such as System V shared memory, remains.
//
// [docs/check/real-servers.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/real-servers.md
package faulttest
