// Package mesh makes the decisions of package gossip. It is deterministic:
// packets and clock readings go in, and [Effects] come out.
//
// A [Node] drives a detector.Prober, which decides who is suspect or dead. Three
// rules let it do without a disk and forget members (spec/detector/Gossip.tla):
//
//   - Each process draws its own ID. A restart is a new member with an old name,
//     so nothing depends on a stored counter or on the wall clock.
//   - Only a recent handshake with a process admits it. Gossip about an unknown
//     process is at most a reason to greet it.
//   - A departed member is remembered for longer than a handshake is valid.
//
// In reading order: packet.go, node.go, members.go, handshake.go, swim.go,
// verdicts.go, sync.go, seeds.go, join.go, broadcast.go, leave.go.
package mesh
