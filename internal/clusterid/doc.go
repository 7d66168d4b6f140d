// Package clusterid decides to which cluster a node belongs: whether it serves, waits,
// creates or joins a cluster, stops, sets its files aside, or erases them.
//
// [Decide] is a pure function of what the node has stored and what other nodes report.
// Package roster and the host's packages lobby and admission collect its arguments, and
// execute its result. The rules keep these properties, in order of precedence:
//
//  1. No last copy of acknowledged data is erased.
//  2. No stranger stops, joins or changes a cluster that has a quorum.
//  3. One init creates at most one cluster, and a start creates none.
//  4. With a healthy majority, a replacement node joins.
//
// docs/internals/cluster-identity.md has their assumptions, and spec/clusterid the
// specification.
package clusterid
