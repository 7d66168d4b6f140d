// Package paxoscommit implements Paxos Commit (Gray and Lamport, "Consensus on
// Transaction Commit", 2006): atomic commitment that does not block when its
// coordinator dies.
//
// The vote of each participant is chosen by an instance of Paxos, at 2F+1
// acceptors. A transaction is committed if all of its instances choose yes. Any
// node that reaches F+1 acceptors can find that out, and can have no chosen
// where nothing was chosen yet.
//
// Clients and applications see package twopc: its requests ([twopc.Begin],
// [twopc.Enlist], [twopc.Commit], [twopc.Abort], [twopc.Forget]), results,
// commands and kinds of errors. One request is added, [Resolve]. There is one
// machine, [Node], which has all roles. Package group runs it on a host.
//
// # One transaction
//
// Asked to commit, the coordinator writes the transaction's voters: the
// participants and itself. At the same time it asks the participants to
// prepare. Each voter sends its [Vote] to the acceptors when its record is
// durable; this is phase 2a of ballot 0 of its instance. An acceptor that has
// all votes writes them and sends one [Report]. After a majority of reports the
// transaction is committed, and the coordinator tells everybody.
//
// A node that has waited for too long takes over. It makes a [Claim] for a
// higher ballot in all instances, learns what a majority has accepted, and
// sends that in a [Proposal], with no for all other instances.
//
// # Forgetting
//
// The coordinator keeps a commit until all voters have acknowledged it.
// Acceptors ask it for its [Horizon], and drop the transactions that are behind
// it. They never take part in those again, but answer [Gone]. A participant
// that gets this answer while it is in doubt has acknowledged nothing, so the
// transaction is aborted.
//
// # Files, in reading order
//
//   - protocol.go: the configuration; message.go, record.go, timer.go: the data
//   - node.go: state, inputs and recovery; check.go: why a request is refused
//   - coordinator.go, participant.go, acceptor.go, leader.go: the roles
//   - horizon.go: forgetting; outcomes.go: what clients are told later
//   - stamp.go: rejecting what was written with other acceptors
//   - storage.go, table.go, decode.go
//
// Each handler has the name of its action in spec/paxoscommit/PaxosCommit.tla.
// Package paxoscommittest connects the machine to the explorer and to that
// specification.
//
// # What is not covered
//
// Concurrency control is the task of the application. The acceptors are fixed,
// and a node that has lost its storage must not come back. Nodes are not
// malicious.
package paxoscommit
