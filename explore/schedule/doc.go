// Package schedule saves, replays, shrinks and prints runs of an
// explore.System, for protocol authors.
//
// A saved [Schedule] is a text file with one event per line: the action, the
// node, and the event's description.
//
//	# system: register
//	# property: durable
//	AcceptPut 1: ask put 10 at 1, request 1
//	Persist 1: persist 1
//
// Unlike seeds and indexes, these descriptions survive most changes to the
// code. [Replay] stops at the first event that is not enabled or that triggers
// a different action, and lists the enabled events. [Shorten] removes the
// events that a violation does not need. [Transcript] and [Report] print a run
// with each step's changes to the state.
package schedule
