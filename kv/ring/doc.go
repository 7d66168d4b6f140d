// Package ring decides which nodes keep a key, by consistent hashing with
// bounded loads and zones.
//
// The circle of hashes is cut into equal partitions, as in Dynamo (DeCandia et
// al., 2007, §6.2). Each partition ranks the nodes by a hash of both (Thaler and
// Ravishankar, 1998), and takes its owners from the zones in turn. A node that
// gets too many partitions passes some on (Mirrokni, Thorup and Zadimoghaddam,
// 2018). So:
//
//   - The owners of a partition are in as many zones as possible, and are spread
//     over them as evenly as the sizes of the zones allow.
//   - No node owns more than its share, rounded up, and an eighth of that.
//   - A node that joins takes partitions from the others, and one that leaves
//     gives them its own. Nothing else moves, except what the bound on loads
//     passes on.
//
// A [Ring] is a function of its [Config] alone, in every process and version.
// It moves no data and does not know which nodes are up. Nodes have no weights.
// The bound counts partitions, not bytes or requests.
//
//   - config.go: nodes, zones and settings;
//   - ring.go: the [Ring] and its lookups;
//   - rank.go: the order in which a partition prefers the nodes;
//   - bound.go: shares, and how a node passes partitions on.
//
// docs/ring.md states the promises exactly.
package ring
