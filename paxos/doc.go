// Package paxos implements Paxos, with which several nodes agree on a value
// without a leader, even if a minority of them fails.
//
// Applications use the register, which has a core of its own (CASPaxos): one
// linearizable value that any node can read and update (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		paxosgroup "github.com/tenet-go/tenet/paxos/group"
//	)
//
//	// One node. In a cluster, Peers lists the addresses of all nodes.
//	peers := tenet.Peers{1: "127.0.0.1:0"}
//	config := tenet.Config{ID: 1, Dir: dir, Peers: peers}
//	stock, err := tenet.StartRegister[int](ctx, config, paxosgroup.Config{})
//	err = stock.Join(ctx) // once on each node, when the cluster is created
//
//	err = stock.Update(ctx, func(n int) (int, error) { return n + 3, nil })
//	n, err := stock.Read(ctx)
//	fmt.Println(n) // 3
//	err = stock.Shutdown(ctx)
//
// The complete program is [ExampleStartRegister].
//
// Package [github.com/tenet-go/tenet/paxos/group] documents the register.
//
// # The core
//
// This package is the core of single-decree Paxos, which chooses a value once,
// for protocol authors.
//
// It implements the Synod protocol of Lamport's "Paxos Made Simple" (2001,
// cited as PMS) as two pure state machines. A [Proposer] serves clients and is
// also a learner. An [Acceptor] votes. [Protocol] creates both. Quorums come
// from package quorum, and may differ between the two phases.
//
// # Choosing a value
//
// A client submits [Propose] to a proposer, which starts a higher [Ballot] and
// sends [Prepare]. Each acceptor promises to ignore lower ballots, and reports
// its last vote. After promises from a phase 1 quorum, the proposer sends
// [Accept] with the value of the highest vote, or with its client's value if
// there is no vote. The value is chosen once a phase 2 quorum accepts it. Every
// client then gets that value, whatever it proposed.
//
// # Limits
//
// Only one value is ever chosen; package paxos/register has a value that
// changes. The acceptors are fixed, and Byzantine faults are not tolerated.
// Storage must keep what it has synced, or the operator must declare the loss
// with [Join].
//
// # Source
//
// Start with proposer.go and acceptor.go. Each handler is named after its
// action in spec/paxos/Synod.tla, and package paxostest checks the code against
// that spec.
//
// [ExampleStartRegister]: https://github.com/tenet-go/tenet/blob/main/example_services_test.go
package paxos
