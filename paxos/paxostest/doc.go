// Package paxostest has the models, properties and injected bugs of
// single-decree Paxos and its register, for protocol authors; applications use
// [github.com/tenet-go/tenet/paxos/group].
//
// [Evidence] returns everything that tenet verify checks.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/paxos.
package paxostest
