// Package engine defines the input and output of linearizability algorithms,
// for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability]. A [Problem] is one independent
// object of a history, encoded as dense integers, and an [Engine] turns it into
// a [Result].
//
// The engines are in the subpackages: zones and container take polynomial time,
// frontier searches, appends and transactions translate a problem for other
// engines, wgl runs Porcupine, and sequential checks sequential consistency.
package engine
