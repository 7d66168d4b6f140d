// Package transactions is the engine for multi-register objects, for protocol
// authors; applications use [github.com/tenet-go/tenet/linearizability]. Such
// an object is linearizable if and only if its history is strictly
// serializable, so the engine calls the transaction solver.
package transactions
