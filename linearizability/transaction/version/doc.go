// Package version determines the order of the versions of each key, for
// protocol authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction].
//
// A read of a list shows the order of all its elements. For a register, only
// the initial version is known to be first, unless the caller adds assumptions.
package version
