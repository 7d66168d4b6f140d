// Package clusterid decides to which cluster a node belongs: whether it serves, waits,
// founds or joins a cluster, stops, sets its files aside, or erases them.
//
// [Decide] is a pure function of what the node has stored and what other nodes report.
// Packages roster and host/internal/admission collect its arguments, and execute its
// result. The rules keep these properties, in order of precedence:
//
//  1. No last copy of acknowledged data is erased.
//  2. No stranger stops, joins or changes a cluster that has a quorum, and two clusters
//     never stop each other.
//  3. Nodes with one configuration end as one cluster.
//  4. With a healthy majority, a replacement node joins.
//
// docs/internals/cluster-identity.md has their assumptions, and a table of the rules.
// spec/clusterid has the specification.
package clusterid
