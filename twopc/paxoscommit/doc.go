// Package paxoscommit is the core of Paxos Commit, for protocol authors;
// applications use [github.com/tenet-go/tenet/twopc/paxoscommit/group].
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
package paxoscommit
