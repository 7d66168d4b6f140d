// Package paxoscommit implements Paxos Commit, which makes a transaction take
// effect at several nodes or at none, and finishes it even if its coordinator
// fails.
//
// Start a node at each resource, and run a transaction (error checks omitted):
//
//	import (
//		"github.com/tenet-go/tenet"
//		"github.com/tenet-go/tenet/twopc/paxoscommit/group"
//	)
//
//	// On each node. manager is your group.Manager, here a bank account.
//	config := tenet.Config{ID: id, Dir: dataDir, Peers: peers}
//	commit := group.Config{Manager: manager}
//	node, err := tenet.StartCommit(ctx, config, commit)
//
//	// ... then, on any node: move 70 from node 2 to node 3.
//	txn, err := node.Begin(ctx)
//	defer txn.Abort() // releases the locks if Commit is not reached
//	_, err = txn.Enlist(ctx, 2, "-70")
//	_, err = txn.Enlist(ctx, 3, "70")
//	err = txn.Commit(ctx)
//	fmt.Println("committed:", err == nil)
//
// The complete program is [Example_realDisks].
//
// Package [github.com/tenet-go/tenet/twopc/paxoscommit/group] documents the
// calls.
//
// # The core
//
// This package is the core of the protocol, for protocol authors.
//
// Paxos Commit is atomic commitment that does not block when the coordinator
// fails (Gray and Lamport, "Consensus on Transaction Commit", 2006). An
// instance of Paxos on 2F+1 acceptors chooses each participant's vote. A
// transaction commits if all of its instances choose yes. Any node that reaches
// F+1 acceptors can learn the outcome, and can force undecided instances to
// choose no.
//
// The requests ([twopc.Begin], [twopc.Enlist], [twopc.Commit], [twopc.Abort],
// [twopc.Forget]), results, commands and errors are those of package twopc,
// plus [Resolve]. One pure state machine, [Node], has all roles.
//
// The host has the same duties as for twopc, with these differences:
//
//   - It must deliver the messages that a node sends to itself.
//   - Begin is never rejected. Instead, the first response in each epoch of the
//     coordinator waits for a disk write.
//   - Abort is rejected after Commit, because the acceptors then decide the
//     outcome.
//
// The core also supports read-only branches, which package group does not
// expose.
//
// # Transactions
//
// On Commit, the coordinator stores the list of voters, which are the
// participants and itself, and sends Prepare in parallel. Each voter sends its
// [Vote] to the acceptors once its record is durable; this is phase 2a of
// ballot 0. An acceptor that has all votes stores them and sends one [Report].
// After a majority of reports the transaction is committed, and the coordinator
// notifies the client and the participants.
//
// A node that times out takes over. It sends a [Claim] for a higher ballot in
// all instances, and learns what a majority has accepted. Its [Proposal] has
// those values, and no for every other instance.
//
// # Forgetting
//
// The coordinator keeps a commit until all voters have acknowledged it.
// Acceptors request its [Horizon], drop the transactions behind it, and respond
// [Gone] for them from then on. A participant in doubt has acknowledged
// nothing, so for it Gone means abort.
//
// # Limits
//
// Concurrency control is up to the application. The acceptors are fixed, and a
// node that has lost its storage must not rejoin. Byzantine faults are not
// tolerated.
//
// # Source
//
// Start with node.go; each role has its own file. Each handler is named after
// its action in spec/paxoscommit/PaxosCommit.tla, and package paxoscommittest
// checks the code against that spec.
//
// [Example_realDisks]: https://github.com/tenet-go/tenet/blob/main/twopc/paxoscommit/group/example_start_test.go
package paxoscommit
