// Package twopctest has the models, properties and injected bugs of two-phase
// commit, for protocol authors; applications use
// [github.com/tenet-go/tenet/twopc].
//
// [Evidence] returns everything that tenet verify checks.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/twopc.
package twopctest
