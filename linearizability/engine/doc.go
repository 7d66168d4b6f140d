// Package engine defines the input and output of linearizability algorithms,
// for protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability]. A [Problem] is one independent
// object of a history, encoded as dense integers, and an [Engine] turns it into
// a [Result].
//
// The engines are in the subpackages: zones and container take polynomial time,
// frontier searches, appends and transactions translate a problem for other
// engines, wgl runs Porcupine, and sequential checks sequential consistency.
//
// # For contributors: adding an engine
//
// The files engine.go and problem.go define the contract.
//
//  1. Solve returns a verdict, or Undecided with a reason if its preconditions
//     do not hold. It returns soon after its context ends.
//  2. A valid verdict carries an order, and an invalid one a witness where one
//     exists. Package certificate checks both, and must share no code with the
//     engines.
//  3. Cite the algorithm, and justify any deviation from it, including for
//     pending operations.
//  4. Add it to the portfolio and the differential test, and inject bugs that
//     the tests must catch.
package engine
