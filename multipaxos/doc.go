// Package multipaxos implements Multi-Paxos, which keeps copies of your state
// machine on several nodes. All nodes apply the same commands in the same
// order, and the cluster is available while a majority is up.
//
// Package [github.com/tenet-go/tenet/replicated] runs it in place of Raft
// (error checks omitted):
//
//	import "github.com/tenet-go/tenet/replicated"
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := replicated.Peers{1: "127.0.0.1:0"}
//	config := replicated.Config{ID: 1, Dir: dir, Peers: peers}
//	config.Log = replicated.MultiPaxos
//	app := new(adder) // your rsm.StateMachine; this one adds numbers
//	node, err := replicated.Start(ctx, app, config)
//
//	sum, err := node.Do(ctx, "5") // applied once, on every node
//	fmt.Println(sum) // 5
//	err = node.Shutdown(ctx)
//
// The complete program is [ExampleStart_multiPaxos].
//
// # The core
//
// This package is the core of the replicated log, for protocol authors who
// bring their own storage and network.
//
// It follows section 3 of Lamport's "Paxos Made Simple" (2001, cited as PMS).
// Each log slot is an instance of Paxos, and one phase 1 covers all slots, so a
// stable leader needs one round trip for each entry. The core is a pure state
// machine that implements the contract of package rsm/replog. [Protocol]
// creates a [Node] for each member.
//
// # Elections
//
// A node without a live leader first runs a pre-vote ([Canvass], [Support]). If
// a quorum supports it, it sends [Prepare]. Each [Promise] carries the votes
// for the slots after the last one that the candidate knows to be chosen. The
// new leader proposes the highest vote in each slot, and fills gaps with
// no-ops.
//
// # Proposals
//
// A client submits [Propose] to the leader, which assigns the next free slot.
// At the next Flush, the leader writes its votes in one [Voted] record and
// sends an [Accept]. The other nodes vote, for slots in any order, and respond
// with [Accepted]. An entry is chosen once a phase 2 quorum has a durable vote
// for it. When all earlier slots are chosen too, [ApplyEntries] delivers it to
// the application on every node.
//
// A proposal fails with [NotApplied] if another entry was chosen for its slot,
// and with [Unknown] if a snapshot has replaced that part of the log. A crashed
// node does not respond, so clients retry. Package rsm makes a retried command
// take effect only once.
//
// # Membership and leases
//
// [Change] appends a configuration ([Roster]) that names the voters of the
// slots after it. With [NewLeased], a leader serves reads without messages.
//
// # Limits
//
// There are no witnesses, and Byzantine faults are not tolerated. A node that
// has lost its storage must restart with [Config].Join, because it cannot
// distinguish that loss from its first start.
//
// # Source
//
// Start with node.go, which dispatches inputs to handlers. Phase 1 is in
// election.go, and phase 2 in proposer.go and acceptor.go. Each handler is
// named after its action in spec/multipaxos/MultiPaxos.tla.
// [docs/internals/multipaxos.md] lists the differences from the papers.
//
// [docs/internals/multipaxos.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/multipaxos.md
// [ExampleStart_multiPaxos]: https://github.com/tenet-go/tenet/blob/main/replicated/example_start_test.go
package multipaxos
