package clusterid

import (
	"errors"
	"fmt"

	"github.com/tenet-go/tenet/machine"
)

var (
	// ErrTwoClusters is host.ErrTwoClusters.
	ErrTwoClusters = errors.New("two clusters have the same name")
	// ErrRejected is host.ErrRejected.
	ErrRejected = errors.New("rejected by its peers")
	// ErrUsedID means that a node on an empty data directory does not serve, because
	// its peers have known its node ID with another directory.
	ErrUsedID = errors.New("the cluster has already used this node ID")
	// ErrNoInit means that an init must not create a cluster, and need not be repeated.
	ErrNoInit = errors.New("no cluster can be created")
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
	// Join starts as a node of the cluster of some peers.
	Join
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
	// Waiting is that of a host that listens, but has no cluster.
	Waiting
	// Running is that of a host that listens, and has a cluster.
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

	// These are the settings of the same names in host.Config.
	Dynamic, MembersChange bool
	// SelfCreates means that the node needs no command to create a cluster. Accepted is
	// the Decision.Proposal that a command has accepted before the survey, or "".
	SelfCreates bool
	Accepted    string
	// Seeds is the number of places for which the seeds stand. A node that responds at
	// several addresses is one place. SelfSeeded means that this node is among them.
	Seeds      int
	SelfSeeded bool
	// Moved means that the node has another address than when it last served, and none
	// of the seeds that it had then, unless its only seed was and is its own address.
	Moved bool

	// Mute has the addresses that have accepted a connection, but sent no report.
	Mute []string
	// Incompatible is the refusal of a node with this cluster's name that shares no
	// protocol version with this one, or nil. Such a node sends no report, but may have
	// the cluster's data.
	Incompatible error
	// Removed means that the node's removal is committed, and Outdated that its data
	// directory is known to be an old copy.
	Removed, Outdated bool
	// Unconfirmed has the groups of a removed node that may hold the last copy of a write:
	// the removal does not cover them, and the members have not acknowledged their data.
	// Deliverable means that the node can hand over one of them.
	Unconfirmed []uint64
	Deliverable bool
	// Log is nil if it is not available.
	Log *Log

	// Empty means that the host's data directory has no identity yet.
	Empty bool
	// Members are the nodes of this node's cluster, including itself. Presumed means that
	// no group has listed them yet, so some may have left long ago.
	Members  []machine.NodeID
	Presumed bool
	// CopyOf is the address at which the original of this data directory has run, or "".
	CopyOf string
	// RejectedBy has the nodes that have stopped this one before, with ErrRejected. Only
	// the IDs and addresses are set.
	RejectedBy []Report
	// Displaced means that the node has stored a DisplacedBy.
	Displaced bool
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
	// Proposal is the ID of the cluster that a command may create now, or "".
	Proposal string

	// The node stores each of the following that is not zero, before it acts. They
	// become the facts of the same names. Met is the cluster that it founds, joins, or
	// has found to exist.
	Met        Cluster
	Outdated   bool
	CopyOf     string
	RejectedBy []Report
	// DisplacedBy are the nodes of another cluster for which this one stops for good.
	DisplacedBy []Report
}

// Decide returns what a node does, given the reports of one survey, sorted by node ID.
// No decision may use the reports of an earlier survey.
func Decide(facts Facts, survey []Report) Decision {
	v := view{Facts: facts, reports: survey}
	switch v.Stage {
	case Entering:
		return v.enter()
	case Joining:
		return v.join()
	case Waiting:
		return v.awaitCluster()
	case Arriving:
		return v.arrive()
	case Replicating:
		return v.checkLog()
	}
	if v.Empty {
		return v.startAtOnce()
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
