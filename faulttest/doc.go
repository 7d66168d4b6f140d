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
// Each server runs under a supervisor, which stops it even if the test binary is
// killed. The supervisor is a second process of the test binary, in which some
// init functions run, but not TestMain.
//
// [docs/check/real-servers.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/real-servers.md
package faulttest
