// Package tap lets the simulator observe what a host does for its machines, and
// what a service does with proved code, for Tenet's own tests. In production every
// Group and Listener is nil, and no event is delivered.
package tap

import (
	"github.com/tenet-go/tenet/internal/private"
	"github.com/tenet-go/tenet/machine"
)

// Source is a disk.Folder whose groups are watched. Both methods may return nil.
type Source interface {
	// Tap is called when a group starts, with the storage that it has recovered.
	Tap(group uint64, recovered machine.Durable) Group
	// Listener is called when the application of a group starts.
	Listener(group uint64) Listener
}

// Group watches one group. Its methods are called by the group's goroutine.
type Group interface {
	// Recovered reports the new machine, before its first output takes effect.
	Recovered(machine.Protocol, machine.Durable, machine.Machine, *machine.Output)
	// Stepping reports the arguments of a step that is about to be taken.
	Stepping(machine.Input, machine.Machine, *machine.Output)
	// Stepped reports a step of the machine, before its output takes effect.
	Stepped(machine.Input, machine.Machine, *machine.Output)
	// Wrote reports a batch that is given to the log.
	Wrote(machine.Seq, []machine.Record)
	// Persisted reports that the log has acknowledged all batches up to one.
	Persisted(machine.Seq)
	// Sends reports a message that leaves.
	Sends(to machine.NodeID, m machine.Message)
	// Applies reports a command that the application is about to get.
	Applies(machine.Command)
	// Replies reports a reply that the application is about to get.
	Replies(machine.RequestID, machine.Result)
}

// Listener watches what runs on top of a group: its replica, and proved code inside
// its application.
type Listener interface {
	// Note takes one of the events of this package. It never waits.
	Note(event any)
}

// ListenerOf returns the Listener for a group in a data directory, or nil.
func ListenerOf(folder any, group uint64) Listener {
	if source, ok := folder.(Source); ok {
		return source.Listener(group)
	}
	return nil
}

// Reporter is an application that has events of its own.
type Reporter interface {
	// ReportTo is called before the first command, and only in a simulation.
	ReportTo(private.Key, Listener)
}
