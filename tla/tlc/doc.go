// Package tlc runs the TLC model checker and parses its output, for protocol
// authors.
//
// [Find] locates Java and TLC's jar, and fetches the jar if it is missing.
// [TLC.Check] checks a model, locally or with workers started by [TLC.Work]. It
// can write the state graph for package [github.com/tenet-go/tenet/tla/graph].
package tlc
