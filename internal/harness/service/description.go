// Package service describes a service to the drivers that test it, for Tenet's
// own tests.
//
// A description has two sides, which may be in different processes:
//
//	node:      Description.Start, and the function of each Op
//	workload:  the clients and the checker, from Description.New
//
// The workload reaches a node by [Op.Call], and a node reaches the workload by
// [Process.Report]. They share no memory. Workload code needs no locks: see [Thread].
package service

import "context"

// Description is all that a driver knows about a service.
type Description struct {
	Name string
	// Settings add to CommonSettings, or replace those with the same name.
	Settings []Setting
	// OnLog says that it runs on package replicated, and so has LogSettings.
	OnLog      bool
	Membership Membership
	// MembershipFor, unless it is nil, replaces Membership.
	MembershipFor func(Settings) Membership
	// Named says that Start obeys Config.Naming, by NodeConfig.
	Named bool
	// TrustsSeeds says that a cluster is known only by its name, so that two with the
	// same name merge through the reused address of a seed.
	TrustsSeeds bool
	// MinNodes, unless it is 0, is the size of the smallest cluster that tolerates a
	// fault. Scenarios then use that size, and otherwise 3 to 5 nodes.
	MinNodes int

	// Start starts a node.
	Start func(*Process) (Node, error)
	// Dial, unless it is nil, connects a program outside the cluster to the
	// addresses in Config.Peers.
	Dial func(context.Context, *Process) (Remote, error)
	// DialsAll says that Dial needs the addresses of all members.
	DialsAll bool
	// Repair, unless it is nil, is the manual's remedy for a node that refuses its
	// data directory. The node is down.
	Repair func(*Process) error
	// Mistakes each change a setting that must be equal on all nodes.
	Mistakes []func(*Process)

	// New returns the workload of one run.
	New func(*Run) *Workload
	// Errors are those that the workload tests with errors.Is, besides those of
	// packages machine and context. Events has a value of each type that nodes
	// report. Only these cross the boundary of a real process.
	Errors []error
	Events []any

	// Exempt has the promises that do not apply, each with its reason: theory
	// forbids it, or the service has no such operation.
	Exempt map[Promise]string
	// API has a nil pointer to each type through which applications use the service.
	// Uncalled says why the harness does not call a method, such as "Counter.Close".
	API      []any
	Uncalled map[string]string
}

// Membership is how the members of a service change.
type Membership int

// The kinds of membership.
const (
	Fixed      Membership = iota
	Agreed                // a node starts with Config.Join, and Workload.Change adds it
	Configured            // all nodes restart with other Config.Peers, after Workload.Change
	Gossiped              // a node starts with Config.Join, and leaves with Shutdown
)
