// Package register is the core of a replicated register without a leader or a
// log, for protocol authors; applications use
// [github.com/tenet-go/tenet/paxos/group].
//
// It follows Rystsov, "CASPaxos: Replicated State Machines without logs"
// (2018). Acceptors vote as in package paxos, but the proposer proposes a
// function of the value that it finds. So each ballot that a quorum accepts is
// the register's next state.
//
// A [Node] is both proposer and acceptor. Any node serves clients, one request
// at a time:
//
//   - [Read] returns the value after proposing it again. Otherwise one read
//     could see a change that only a minority has accepted, and the next read
//     miss it.
//   - [Change] returns the value and keeps the ballot open. The client computes
//     the new value and submits [Write] in that ballot. If another change
//     intervenes, the result reports that nothing was written.
//   - [Delete] deletes the register permanently.
//   - [Move] moves it to other nodes.
//
// If a write is preempted, the node runs further ballots until it knows whether
// the write took effect. For this, the state records each node's last change.
//
// # Limits
//
// A node that has lost its disk can no longer take part; replace it with a new
// node ID through a move. The group ID of a deleted register must not be
// reused.
//
// # Source
//
// Start with node.go and ballot.go. Each handler is named after its action in
// spec/paxos/Register.tla. The files proof_*.go prove that the code follows
// spec/paxos/EpochRules.tla.
package register
