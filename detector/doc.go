// Package detector implements failure detection, which tells each node of a
// cluster which other nodes are running.
//
// Package [github.com/tenet-go/tenet/detector/gossip] runs it on one UDP port,
// without a disk (error checks omitted):
//
//	import "github.com/tenet-go/tenet/detector/gossip"
//
//	config := gossip.Config{Name: "a", Listen: "127.0.0.1:0"}
//	a, err := gossip.Start(config)
//
//	// A member joins through any running member, usually on another host.
//	config.Name = "b"
//	config.Seeds = []string{a.Self().Addr}
//	b, err := gossip.Start(config)
//
//	// Events reports each member that joins, leaves or fails.
//	for event := range a.Events(ctx) {
//		if event.Name == "b" {
//			fmt.Println(event.Name, event.Change) // b joined
//			break
//		}
//	}
//	err = b.Shutdown(ctx)
//	err = a.Shutdown(ctx)
//
// The complete program is [Example].
//
// For nodes with node IDs and data directories, use
// [github.com/tenet-go/tenet/detector/group].
//
// # The core
//
// This package holds the state machines of the detectors, for protocol authors.
//
// [New] returns a [Protocol], whose machines run on package host, in the
// explorer and in simulations. [Config] selects one of two kinds of machine.
// Both implement [Node] and report each status change as a [Change]:
//
//   - A [Prober] probes one member per interval. If that member does not
//     respond, the prober tries an indirect probe, then suspects the member,
//     and finally declares it dead. The message rate per member is nearly
//     independent of the group size.
//   - A [Watcher] sends heartbeats to all members, and evaluates theirs with
//     package estimate: a fixed timeout, Chen's estimator or phi accrual. It
//     suits groups of up to about 50 members.
//
// A Prober implements SWIM (Das, Gupta and Motivala, "SWIM: Scalable
// Weakly-consistent Infection-style Process Group Membership Protocol", 2002)
// with the extensions of Lifeguard (Dadgar, Phillips and Currey, "Lifeguard:
// Local Health Awareness for More Accurate Failure Detection", 2018). Its
// handlers are named after the actions of spec/detector/Detector.tla.
//
// # Incarnations
//
// Every status applies to one [Incarnation] of a member. A member begins a new
// incarnation when it restarts, and when it refutes a false suspicion. Newer
// incarnations override older ones, so a dead incarnation never becomes alive
// again. A running member that was declared dead is notified.
//
// # Limits
//
// A failure detector can be wrong: a member that responds too late may be
// alive. Do not rely on it to keep two nodes from writing at the same time.
// Members are trusted; Byzantine faults are not tolerated.
//
// [Example]: https://github.com/tenet-go/tenet/blob/main/detector/gossip/example_test.go
package detector
