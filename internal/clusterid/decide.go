package clusterid

import (
	"errors"
	"fmt"
	"time"

	"github.com/tenet-go/tenet/machine"
)

var (
	// ErrTwoClusters is host.ErrTwoClusters.
	ErrTwoClusters = errors.New("two clusters have the same name")
	// ErrRejected is host.ErrRejected.
	ErrRejected = errors.New("rejected by its peers")
	// ErrUsedID means that a node on an empty data directory does not start, because
	// its peers have known its node ID with another directory.
	ErrUsedID = errors.New("the cluster has already used this node ID")
)

// Action is what a node does next.
type Action uint8

// The actions.
const (
	// Serve starts or goes on with the node's data.
	Serve Action = iota
	// Wait repeats the survey before the node starts.
	Wait
	// Found starts as an initial member.
	Found
	// Join starts as a node that needs an admission.
	Join
	// Withdraw goes on, but sets Report.Withdrawn, and then repeats the survey. Any other
	// action clears that flag.
	Withdraw
	// Stop ends the node, or fails its start. Its data stays in place.
	Stop
	// SetAside renames the node's files. It then starts as an empty node.
	SetAside
	// Erase removes the node's files. It then starts as an empty node.
	Erase
	// HandOver runs the groups of a removed node only to deliver their data to the
	// members. The node then decides again.
	HandOver
)

// Stage is the point in a node's life at which it decides.
type Stage uint8

// The stages. A named node passes through all of them.
const (
	// Entering is that of a named node before its host opens.
	Entering Stage = iota
	// Opening is that of a host that does not listen yet, and Joining that of one that
	// takes the identity of its peers.
	Opening
	Joining
	// Running is that of a host that listens.
	Running
	// Arriving is that of a named node whose host listens, but runs no group yet.
	Arriving
	// Replicating is that of a named node that has read its log.
	Replicating
)

// Facts are what a node knows without its peers.
type Facts struct {
	Stage Stage
	// Self is the node's own report, as it was before the survey began.
	Self Report

	// These are the settings of the same names in host.Config and replicated.Naming.
	Named, Dynamic, MembersChange, JoinOnly bool
	// Seeds is the number of places for which the seeds stand. A node that responds at
	// several addresses is one place. SelfSeeded means that this node is among them.
	Seeds      int
	SelfSeeded bool
	// Moved means that the node has another address than when it last served, and none
	// of the seeds that it had then, unless its only seed was and is its own address.
	Moved bool

	// Blind means that no lookup of a seed has had an answer, and no node has responded.
	Blind bool
	// Mute has the addresses that have accepted a connection, but sent no report.
	Mute []string
	// Incompatible is the refusal of a node with this cluster's name that shares no
	// protocol version with this one, or nil. Such a node sends no report, but may have
	// the cluster's data. A host also lists these nodes, in IncompatibleNodes.
	Incompatible      error
	IncompatibleNodes []Report
	// Patient means that the node has looked for others long enough to start alone.
	Patient bool
	// Removed means that the node's removal is committed, and Outdated that its data
	// directory is known to be an old copy.
	Removed, Outdated bool
	// Unconfirmed has the groups of a removed node that may hold the last copy of a write:
	// the removal does not cover them, and the members have not acknowledged their data.
	// Deliverable means that the node can hand over one of them.
	Unconfirmed []uint64
	Deliverable bool
	// Yielded means that the host has stored YieldedTo.
	Yielded bool
	// Log is nil if it is not available.
	Log *Log

	// Empty means that the host's data directory has no identity yet, and Founding that
	// the host is a lone founder that has not run a group yet.
	Empty, Founding bool
	// Created is the earliest time at which the data directory may have been created.
	// It is zero if that is unknown.
	Created time.Time
	// Members are the nodes of this node's cluster, including itself. Presumed means that
	// no group has listed them yet, so some may have left long ago.
	Members  []machine.NodeID
	Presumed bool
	// CopyOf is the address at which the original of this data directory has run, or "".
	CopyOf string
	// Wiped means that the nodes of YieldedTo have shown that this one was their member
	// until it lost its disk.
	Wiped bool
	// RejectedBy and YieldedTo have the nodes that have stopped this one before, with
	// ErrRejected and otherwise. Only the IDs and addresses are set.
	RejectedBy, YieldedTo []Report
}

// Log is the evidence by which nodes detect an old copy of a disk.
type Log struct {
	// Last is the index of the last entry.
	Last uint64
	// Lost has the members that lack entries which they have acknowledged, with the
	// last of those that is committed. Only a leader knows any.
	Lost map[machine.NodeID]uint64
	// OnlyVoter means that no other node votes in the last membership of the log,
	// which is at the index Membership.
	OnlyVoter  bool
	Membership uint64
}

// Decision is the result of Decide.
type Decision struct {
	Action Action
	// Reason says why, and what an operator can do. For Serve, it is a warning or nil.
	Reason error
	// Peers are the nodes with which to found or join a cluster.
	Peers []Report
	// Notify are nodes of other clusters with which the node leaves its report, since it
	// may be gone before they can ask for it.
	Notify []Report

	// The node stores each of the following that is not zero, before it acts. They
	// become the facts of the same names. A report without an address stands for the
	// node at the configured one.
	Met                   Cluster
	Proposal              []machine.NodeID
	Outdated              bool
	CopyOf                string
	Wiped                 bool
	RejectedBy, YieldedTo []Report
}

// Decide returns what a node does, given the reports of one survey, sorted by node ID.
// No decision may use the reports of an earlier survey, unless they are marked as stale.
func Decide(facts Facts, survey []Report) Decision {
	v := view{Facts: facts, reports: survey}
	switch v.Stage {
	case Entering:
		return v.enter()
	case Joining:
		return v.join()
	case Arriving:
		return v.arrive()
	case Replicating:
		return v.checkLog()
	}
	return v.admit()
}

// view has the arguments of Decide.
type view struct {
	Facts
	reports reports
}

func decide(action Action, format string, args ...any) Decision {
	return Decision{Action: action, Reason: fmt.Errorf(format, args...)}
}
