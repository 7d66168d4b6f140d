// Package multipaxostest has the models, properties and injected bugs of
// Multi-Paxos, for protocol authors; applications use
// [github.com/tenet-go/tenet/replicated].
//
// The clients and simulations are those of package logtest.
//
// [Evidence] returns everything that tenet verify checks.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/multipaxos.
package multipaxostest
