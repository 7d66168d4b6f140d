// Package paxos is the core of single-decree Paxos, for protocol authors;
// applications use [github.com/tenet-go/tenet/paxos/group].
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
package paxos
