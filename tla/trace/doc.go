// Package trace validates recorded traces against a TLA+ specification, for
// protocol authors. A trace is valid if some behavior of the specification
// matches it and satisfies the model's ASSUMEs, invariants and safety properties.
// If the model claims more, such as liveness, a trace that matches comes with an
// [UncheckedError].
//
// A trace is a text with one event per line. Each event is a JSON object:
//
//	{"state": {"x": 0, "log": []}}
//	{"action": "Add", "state": {"x": 1}}
//	{"action": "Note", "tla": "/\\ x = 1 /\\ log = <<\"one\">>", "info": "anything"}
//
// The state is the state after the event. Variables that are missing in it were
// not logged, and may have any value. An event without an action is a step of
// any action, or no step. If it is the first event, it shows the initial state.
// "info" and empty lines are ignored. Other fields are errors, since a
// misspelled field would make the check weaker.
//
// JSON maps to TLA+ values as follows. Values that JSON lacks are objects with
// one field:
//
//	1, -5                      integers
//	true, false                TRUE, FALSE
//	"text"                     strings
//	[1, "a"]                   tuples: <<1, "a">>
//	{"a": 1, "b": []}          records: [a |-> 1, b |-> <<>>]
//	{"#set": [1, 2]}           sets: {1, 2}
//	{"#map": [[1, "a"]]}       functions: 1 :> "a"
//	{"#model": "m1"}           model values
//	{"#tla": "{<<1, 2>>}"}     any value, as TLC prints it
//
// A [Writer] writes such traces.
//
// [Check] tracks the set of states that the specification may be in after each
// event. If no state matches an event, the trace is invalid, and a [Failure]
// shows the closest states. With [Options].Hidden, Check also searches for
// unlogged steps between events.
//
// # Recordings
//
// A recording has one file for each process, written by package
// [github.com/tenet-go/tenet/tla/record], and its events are only partially
// ordered. [ReadRecording] merges the files. [CheckRecording] accepts the
// recording if some order that the clocks allow is a behavior of the
// specification.
//
// Variables that an event of a recording omits have the values that its action
// gives them. For omitted trailing arguments, the search tries all values.
// Recorded arguments are only tested for membership in the sets of Next, so these
// sets may be infinite. An event does not match a use of its action in a
// conjunction, IF, CASE, LET definition or argument.
//
// Timestamps affect only the speed of the search. If its first choice always fits
// and the state does not grow, time and memory are linear in the number of events.
// If the search gives up at [Options].MaxStates, it lists the events at which the
// longest order was stuck.
//
// All events stay in memory, and so do the states from which another order may
// start. So if the clocks allow only one order, memory is linear even if the state
// grows. In Go, that needs [Options].KeepStates. It does not hold with hidden steps,
// or with --json and --behavior, which print every state. To limit the memory, pass
// a context from linearizability.WithMemoryLimit.
package trace
