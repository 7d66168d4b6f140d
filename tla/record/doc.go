// Package record logs what a program does as events of a TLA+ specification,
// for applications. The command "tenet spec trace", or Model.CheckRecording of
// package tla, then checks the recording against the specification. The package
// imports only the standard library and package tla/value.
//
// Each process opens a [Recorder], which writes one file. An event names an
// action of the specification, its arguments, and optionally the values of
// variables after the step:
//
//	rec.Record("Vote", node, term, record.Var("votedFor", node).Is(candidate))
//
// The events of one recorder are ordered as they were recorded, so record while
// holding the lock that protects the state. Events of different recorders are
// ordered by vector clocks. The sender records its event and then sends
// [Recorder.Token] with the message, or stores it next to shared data. The
// receiver calls [Recorder.Observe] before it records the effects. A token that
// is not passed on only allows more orders, which weakens and slows the check.
//
// # Crashes
//
// Record writes each event with one system call before it returns, so a killed
// process loses at most the line that it was writing. A restarted process opens
// the same name and continues the file as a new incarnation. Events are not
// synced before Close. If a power failure loses an event that another process
// has observed, the checker reports the gap. It skips and reports an incomplete
// last line.
//
// # File format
//
// The file NAME.ndjson has one JSON object per line. Each incarnation begins
// with a header:
//
//	{"process":"a","incarnation":1}
//	{"id":[1,1],"time":17,"action":"Send","args":["a",5]}
//	{"id":[1,2],"time":19,"after":{"b":[1,7]},"action":"Receive","state":[{"var":"x","at":["a"],"is":6}]}
//
// "id" is the incarnation and the number of the event in it. "after" has the
// entries of the vector clock that changed since the previous event. "time" is
// optional, and only tells the checker which order to try first. Values are
// written as in package tla/trace. A line {"error":"..."} reports that the
// recorder failed. A vector clock has at most 1,024 processes, and an event at
// most 16 MiB.
package record
