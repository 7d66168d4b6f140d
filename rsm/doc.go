// Package rsm provides what replicated logs such as Raft and Multi-Paxos need
// above the log: the application as a state machine, client sessions that make
// retries harmless, snapshots of both, and reads that wait for the log.
//
// The log itself delivers each entry once and in order, but a client that got
// no answer cannot tell whether its command is in the log. If it asks again,
// the command may be there twice. [Sessions] is the part of the replicated
// state that remembers what each client has asked for and what the answers
// were, so that a command takes effect once however often it is in the log
// (Ongaro, "Consensus: Bridging Theory and Practice", 2014, chapter 6.3).
//
// # From a client to the application and back
//
// A client registers with a [Register] entry; the session is named by the index
// of that entry. It numbers its commands 1, 2, 3... and proposes each as a
// [Command], again under the same number if it has to. [Client] does this
// bookkeeping. A host gives the entries of the log in their order to a
// [Replica], which is an application and its sessions, and answers the client
// with the [Outcome]. If the log itself says that a proposal is not applied, or
// that this is not known, that is an Outcome, too. [Outcome.Err] gives errors
// for errors.Is: each is either [ErrNotApplied] or [ErrUnknown].
//
// Reads do not go through the log. The log says up to which index a read must
// see it, and [Reads] keeps the read until the replica has applied the log up
// to there.
//
// # Files, in reading order
//
//   - statemachine.go: the interface of an application
//   - entry.go: the content of log entries, and their encoding
//   - limits.go, session.go, sessions.go: exactly once
//   - outcome.go, errors.go: the outcome of a proposal
//   - state.go: the encoding of sessions
//   - replica.go, snapshot.go, frames.go: sessions and application together
//   - reads.go, client.go: the state that hosts and clients keep
//
// The specification of Sessions is a function of the log in TLA+. A test
// compares it with this code on all short logs.
//
// The package is deterministic: it reads no clock, draws no random number, and
// replicas that were given the same entries are equal byte for byte. So
// [Limits] and the code of the application must be the same at all replicas of
// a log.
//
// # What is not covered
//
// If a command comes to an expired session, the client only learns that the
// outcome of earlier attempts is unknown: with bounded memory, nothing better
// is possible. Sessions do not know each other: a command that must not take
// effect twice must be retried in the same session. Limits cannot be changed
// while a log lives.
package rsm
