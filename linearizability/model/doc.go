// Package model provides sequential specifications, for applications that check
// histories. A model defines what the operations of an object do when they run
// one at a time.
//
//	m, err := model.New("cas-register", model.Options{})
//
// [Catalog] lists the built-in models and their operations. To check another
// kind of object, implement [Model] and [State], as in the example of a wallet
// in package linearizability. Optional interfaces such as [Partitioner] and
// [ValueRemover] make checks faster and explanations smaller.
//
// Models must be deterministic. States are persistent: Step shares structure
// with the previous state and costs O(1) or O(log n), unless its comment gives
// another cost. A matching read of a whole set or list costs the size of its
// result.
//
// # For contributors: adding a model
//
//  1. Write Decode, which turns an operation into an [Action], and a [State]
//     with Step. States are immutable, and equal states have equal keys. List
//     the usual names of its operations in words.go.
//  2. Give it the [Shape] whose laws it obeys, or [Opaque]. A wrong shape gives
//     wrong verdicts.
//  3. Add it to the catalog, which the command line's help prints, and to the
//     table of words in the manual, which a test compares with it.
//  4. Add an independent implementation to linearizability/generate. The
//     differential test then compares every engine with brute force and with
//     Porcupine.
package model
