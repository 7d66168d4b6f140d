// Package rsm defines the [StateMachine] interface for applications, which run
// it with [github.com/tenet-go/tenet/replicated]. The rest of the package is
// for protocol authors: client sessions, snapshots and pending reads on top of
// a replicated log such as Raft or Multi-Paxos.
//
// A log delivers each entry once and in order, but a client that retries after
// a timeout can put a command into the log twice. [Sessions] is the part of the
// replicated state that remembers each client's commands and results, so that a
// command takes effect at most once (Ongaro, "Consensus: Bridging Theory and
// Practice", 2014, §6.3).
//
// # The path of a command
//
// A client proposes a [Register] entry, whose log index becomes the session ID.
// It numbers its commands 1, 2, 3... and proposes each as a [Command], reusing
// the number for retries. [Client] does this bookkeeping. A [Replica] combines
// an application with its sessions. The host (the program that runs the log)
// passes each entry in order to the Replica, and returns the resulting
// [Outcome] to the client. An Outcome also reports when the log drops a
// proposal or loses track of it. [Outcome.Err] converts an outcome to an error
// that matches [ErrNotApplied] or [ErrUnknown].
//
// Reads do not go through the log. The log supplies a read index, and [Reads]
// holds the read until the replica has applied that index.
//
// # Guarantees
//
// The package reads no clock and draws no random numbers. Replicas that apply
// the same entries are identical byte for byte, provided that they have the
// same [Limits] and the same deterministic application. A test compares
// Sessions with its TLA+ spec, spec/rsm, on all logs within small bounds.
//
// # Limits
//
// After a session expires, the outcome of its pending commands is unknown,
// which is unavoidable with bounded memory. Deduplication works only within a
// session, so a retry must use the same session. Limits cannot change during a
// log's lifetime.
package rsm
