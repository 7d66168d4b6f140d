// Package appends is the engine for keys to which text is appended, for
// protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability]. It translates each key to a
// register, for which there are fast engines.
//
// A text that an operation observed often has only one possible origin: a write
// of that text, or an append of its suffix to an earlier text, whose origin is
// found in the same way. Such an append changes one known text to another, like
// a compare-and-set. An append whose result no operation observed, directly or
// as a prefix, is like a write of a value that is never read.
package appends
