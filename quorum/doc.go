// Package quorum defines quorum systems for Paxos, for applications that
// configure a register and for protocol authors.
//
//	nodes, err := quorum.Majority(1, 2, 3)
//
// Each phase 1 quorum must intersect each phase 2 quorum, but quorums of the
// same phase need not intersect (Howard, Malkhi and Spiegelman, "Flexible
// Paxos: Quorum Intersection Revisited", 2016). Every constructor of a [System]
// checks the intersection. If the check fails, the constructor returns a
// [DisjointError] with two disjoint quorums.
//
//   - [Majority]: more than half of the nodes, in both phases
//   - [Flexible]: a separate quorum size for each phase
//   - [Weighted]: like Flexible, with a weight for each node
//   - [Grid]: a whole row in phase 1, and one node of each row in phase 2
//   - [Joint]: a quorum of each of two systems, during a reconfiguration
//
// Protocols count votes in a [Set], a comparable bitmask of members.
// [System.Add] ignores duplicates and non-members, and counting does not
// allocate. [System.Encode] and [Decode] serialize a system.
package quorum
