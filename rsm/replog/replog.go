// Package replog defines the interface of a replicated log, for protocol
// authors; applications use [github.com/tenet-go/tenet/replicated], which runs
// any implementation. Raft, Multi-Paxos and package vr implement it, and
// package logtest checks an implementation.
//
// A [Protocol] creates each [Node] and the requests for it. A node passes
// [Committed] and [Restored] commands to the application, and responds to
// requests with an [Answer].
//
// # Guarantees
//
// Order: entries are numbered 1, 2, 3... Every node delivers the same entry at
// each index, in order and once. After a crash, delivery restarts from the
// snapshot, or from index 1 if there is none. A snapshot also replaces missed
// entries that the other nodes have compacted. A node with an empty log gets the
// snapshot of the node that it catches up from, if there is one, and none of the
// entries that it covers.
//
// Concurrent proposals from one client may be committed in any order, and a
// later one may be committed without an earlier one. A client that needs an
// order must wait for each result. The sessions of package rsm make retries
// safe.
//
// Outcome: unless the node crashes, an accepted proposal gets exactly one
// response. That is either its entry, delivered to this node's application, or
// an Answer: [Nothing] if no node will ever apply it, or [Unknown] if the node
// cannot determine that. The response may be late while the log does not grow.
//
// Reads: the Answer to a read has an index that covers every entry applied by
// any node before the read began. A read may get no response if messages are
// lost or the leader changes.
//
// Durability: a delivered entry is never lost, as long as fewer than a quorum
// of the nodes lose their storage.
package replog

import (
	"fmt"
	"iter"

	"github.com/tenet-go/tenet/machine"
)

// Protocol is a replicated log protocol. The machines that Recover returns
// implement Node.
type Protocol interface {
	machine.Protocol
	machine.Timed

	// Codec decodes the protocol's messages and records. It rejects those of
	// other logs, so that data directories and clusters cannot be mixed up.
	Codec() machine.Codec

	// Propose returns a request to append data to the log. Only the leader
	// accepts it.
	Propose(data string) machine.Op
	// ReadIndex returns a request for the index that a node must apply before
	// it serves a read that begins now. Any node that knows a leader accepts
	// it. The request ID must never have been used for a read on this node,
	// even before a crash.
	ReadIndex() machine.Op
	// TakeSnapshot returns a request that announces a durable snapshot of the
	// application at s.Index. The log may then compact the entries up to there.
	TakeSnapshot(s machine.Blob) machine.Op
	// TransferLeadership returns a request to transfer leadership to the node
	// to, or to any other node if to is 0.
	TransferLeadership(to machine.NodeID) machine.Op

	// Seed returns the records of a node that starts from a snapshot, like all
	// nodes of its cluster. term must be above 0. The log continues after
	// s.Index.
	Seed(s machine.Blob, term uint64) []machine.Record
	// Survive returns the records with which a node continues alone after a
	// majority is permanently lost. own is its storage, and others is the
	// storage of the other survivors. The new log has all committed entries
	// that survive. The error is a *BehindError if another node must continue
	// instead.
	Survive(own machine.Durable, others []machine.Durable) ([]machine.Record, error)
}

// Replacer is a Protocol whose newest snapshot can be replaced by another one
// of the same index, and in which only the leader sends snapshots.
// Applications with state on disk need such a log.
type Replacer interface {
	// ReplaceSnapshot returns a request that announces another durable snapshot
	// for the index of the newest one. It gets its response when all earlier
	// records of the node are durable. Transfers restart with the new snapshot.
	ReplaceSnapshot(s machine.Blob) machine.Op
}

// BehindError reports that another surviving node has a more recent log.
type BehindError struct {
	// Other is that node's index in the others argument of Survive.
	Other int
}

func (e *BehindError) Error() string {
	return fmt.Sprintf("replog: the survivor at index %d has a more recent log", e.Other)
}

// Node is the machine of one node.
type Node interface {
	machine.Machine
	// Check returns the reason why the node would refuse a request, or nil.
	Check(op machine.Op) error
	// Reign returns the known leader, or 0, and the term. A leader that steps
	// down never leads again in the same term. Terms never decrease while the
	// node runs. Reign is called after each burst of inputs.
	Reign() (leader machine.NodeID, term uint64)
	// State returns the node's current state.
	State() State
}

// State is a node's view of the log and the cluster.
type State struct {
	// Role is "leader", "follower", "candidate", or "precandidate" during a
	// pre-vote.
	Role string
	// Leader and Term are those of Node.Reign.
	Leader machine.NodeID
	Term   uint64
	// Committed is the index up to which entries are known to be committed. Last
	// is the end of the node's own log, and LastTerm the term of the entry there.
	Committed, Last, LastTerm uint64
	// Snapshot is the newest snapshot. Its Index is 0 if there is none.
	Snapshot machine.Blob
	// Followers is the replication progress of the other nodes, sorted by node
	// ID. Only the leader sets it.
	Followers []Follower
}

// Follower is a follower's replication progress, as seen by the leader.
type Follower struct {
	ID machine.NodeID
	// State is the replication mode, such as "probe" or "replicate".
	State string
	// Match is the last index known to be replicated on the follower.
	Match uint64
	// Lost means that the follower lacks entries that it had acknowledged.
	Lost bool
}

// Committed is a command to apply entries.
type Committed interface {
	machine.Command
	// Committed yields the entries in the order of their indexes, without gaps.
	Committed() iter.Seq[Entry]
}

// Entry is a committed entry of the log.
type Entry struct {
	Index uint64
	// Data is what was proposed.
	Data string
	// Internal marks an entry that the protocol itself created. It has no data,
	// and the application skips it.
	Internal bool
	// Request is the ID of this node's pending proposal for the entry, or 0.
	Request machine.RequestID
}

// Restored is a command to restore the state of the application from a
// snapshot. The next entry to apply is the one after its Index.
type Restored interface {
	machine.Command
	Restored() machine.Blob
}

// Answered is a result that can be converted to an Answer.
type Answered interface {
	machine.Result
	Answer() Answer
}

// Answer is the response to a request.
type Answer struct {
	Outcome Outcome
	// Index is the read index, in the response to a read.
	Index uint64
}

// Outcome reports whether a request has had an effect.
type Outcome uint8

// The outcomes.
const (
	// Unknown means that the request may or may not take effect.
	Unknown Outcome = iota
	// Nothing means that the request has had no effect and never will. It is
	// safe to retry.
	Nothing
	// Done means that the request succeeded.
	Done
)

func (o Outcome) String() string { return [...]string{"unknown", "no effect", "done"}[o] }
