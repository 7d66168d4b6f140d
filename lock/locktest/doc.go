// Package locktest has the models, properties and injected bugs of the lock
// service, for protocol authors; applications use
// [github.com/tenet-go/tenet/lock/client].
//
// The clocks of clients drift, and clients may pause, crash or be partitioned.
// The nodes run the real lock.Lease, lock.Table and lock.Guard, without
// goroutines.
//
// [Evidence] returns everything that tenet verify checks.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/lock.
package locktest
