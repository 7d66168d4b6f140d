// Package ring places keys on nodes by consistent hashing with bounded loads
// and zones, for applications that partition their own data.
//
//	r, err := ring.New(ring.Config{Nodes: nodes})
//	owners := r.Owners(r.Partition("carts/17"))
//
// The hash space is divided into equal partitions, as in Dynamo (DeCandia et
// al., 2007, §6.2). Each partition ranks the nodes by rendezvous hashing
// (Thaler and Ravishankar, 1998) and picks its owners from each zone in turn. A
// node that exceeds the load bound passes some of its partitions to other nodes
// (Mirrokni, Thorup and Zadimoghaddam, 2018).
//
// That paper bounds the load by walking to the next node that has room. With
// replicas and zones, that walk can fail. Here a full node may accept a
// partition and give up another one; this method always finds a placement.
//
// # Guarantees
//
//   - The owners of a partition span as many zones as possible, as evenly as
//     the zone sizes allow.
//   - No node owns more than 9/8 of its fair share of partitions, with the
//     share rounded up.
//   - When a node joins or leaves, only its own partitions move, plus those
//     that the load bound reassigns.
//   - A [Ring] depends only on its [Config], in every process and every version
//     of Tenet.
//
// # Limits
//
// A ring does not move data or track which nodes are up. Nodes have no weights.
// The load bound counts partitions, not bytes or requests. So it does not
// spread a large or hot key, and a node may own less than its share. The hash
// is not cryptographic, so a client that chooses keys can put them all in one
// partition. A ring has at most 1,024 nodes and 16,384 partitions.
//
// With zones of unequal size, spreading the owners over zones takes priority
// over equal shares. For example, with 3 replicas and 3 zones, each zone stores
// every key, so a node that is alone in its zone owns all partitions.
//
// See [docs/internals/eventual.md].
//
// [docs/internals/eventual.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/eventual.md
package ring
