// Package bft implements Byzantine fault tolerant replication, which keeps your
// state machine correct and available on 3f+1 nodes, even if f of them lie.
//
// Package [github.com/tenet-go/tenet/bft/group] runs it on a disk and a network
// (error checks omitted):
//
//	import "github.com/tenet-go/tenet/bft/group"
//
//	// On each of four nodes. members has all addresses and public keys.
//	config := group.Config{Members: members, Key: key, Dir: dataDir}
//	app := new(tally) // your rsm.StateMachine; this one counts commands
//	node, err := group.Start(app, config)
//
//	// ... then, in a client:
//	config := group.ClientConfig{Members: members, Key: clientKey}
//	client, err := group.NewClient(config)
//	count, err := client.Do(ctx, "count") // f+1 nodes sent this result
//	fmt.Println(count) // 1
//	err = client.Close()
//
// The complete program is [Example].
//
// # The core
//
// This package is the replicated log as a pure state machine, for protocol
// authors. It implements Simplex (Chan and Pass, TCC 2023) for a fixed set of n
// nodes, of which f = (n-1)/3 may behave arbitrarily.
//
// # Protocol
//
// Each view has one leader, in round-robin order, which proposes a [Block].
// Nodes sign three kinds of [Vote], and a quorum of equal votes is a
// [Certificate]. A node signs
//
//   - [Notarize] for at most one block per view, and only if the block's parent
//     is notarized and all views between the two are nullified;
//   - [Nullify] if the view times out;
//   - [Finalize] for a notarized block, unless it signed Nullify in that view.
//
// A notarization or a nullification ends the view. A finalization commits the
// block and its ancestors. spec/bft proves these rules safe for any f.
//
// # Contract
//
// [Submit] adds an opaque command to this node's queue. The node proposes it
// whenever it leads, until a committed block contains it. Commands are not
// forwarded: one that is submitted to all nodes is committed under the next
// correct leader, and one that a single correct node has may wait for n-1
// timeouts.
//
// The application receives each committed block as a [Commit], in order, and
// again after a restart. A faulty leader can propose any bytes, and a command
// may be committed more than once. So the application must authenticate and
// deduplicate commands, deterministically, when it applies them.
//
// The log stays in memory until [Compact] truncates it. A node that needs
// blocks that a peer has truncated reports [Behind]. The application then
// obtains and verifies a snapshot, and passes its checkpoint to Compact.
//
// The machine verifies all votes itself, through [Keys]. Safety does not depend
// on the sender that the host reports, but liveness does. A vote is durable
// before it has any effect outside the node, so a restarted node never signs
// conflicting votes. A node that loses its storage counts as faulty.
//
// An idle cluster sends nothing and writes nothing, except for a periodic
// [Status] to each peer that has not acknowledged the last block.
//
// [Example]: https://github.com/tenet-go/tenet/blob/main/bft/group/example_test.go
package bft
