package explore

import "github.com/tenet-go/tenet/machine"

// Rules is the property that a step breaks if System.Monitor rejects it.
const Rules = "rules"

// Monitor checks a run step by step. Its own state is not part of the global
// state. Package explore/rules implements it. A Monitor is safe for concurrent
// use.
type Monitor interface {
	// Start returns the state of the monitor at the start of a run.
	Start(initial *World) (MonitorState, error)
	// Step returns the state after a step, or an error if the step is not
	// allowed.
	Step(before MonitorState, step *Step) (MonitorState, error)
	// Remembering returns the same monitor with a cache, for drivers that pass
	// the same *Step many times. Only one goroutine may use it.
	Remembering() Monitor
}

// MonitorState is an immutable value that only its Monitor can read.
type MonitorState any

// Synced returns the records that became durable in the step: the oldest batch
// for Persist, and the records that survive for Crash.
func (s *Step) Synced() []machine.Record {
	if s.Event.Kind == Persist {
		return s.Before.Unsynced[0].Records
	}
	var records []machine.Record
	for i := 0; s.Event.Kind == Crash && len(records) < s.Event.Kept; i++ {
		records = append(records, s.Before.Unsynced[i].Records...)
	}
	return records[:min(len(records), s.Event.Kept)]
}
