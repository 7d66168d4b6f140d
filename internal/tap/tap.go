// Package tap lets the simulator observe what a host does for its machines, for
// Tenet's own tests.
package tap

import "github.com/tenet-go/tenet/machine"

// Source is a disk.Folder whose groups are watched.
type Source interface {
	// Tap is called when a group starts, with the storage that it has recovered.
	Tap(group uint64, recovered machine.Durable) Group
}

// Group watches one group. Its methods are called by the group's goroutine.
type Group interface {
	// Stepped reports a step of the machine, before its output takes effect.
	Stepped(machine.Input, machine.Machine, *machine.Output)
	// Wrote reports a batch that is given to the log.
	Wrote(machine.Seq, []machine.Record)
	// Persisted reports that the log has acknowledged all batches up to one.
	Persisted(machine.Seq)
	// Sends reports a message that leaves.
	Sends(to machine.NodeID, m machine.Message)
}
