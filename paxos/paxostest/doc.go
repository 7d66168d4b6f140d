// Package paxostest has the models, properties and injected bugs of
// single-decree Paxos and its register, for protocol authors; applications use
// [github.com/tenet-go/tenet/paxos/group].
//
// [Register] builds the system of a register.
//
// [Evidence] returns everything that tenet verify checks. [System] builds a
// system from a [Config], to search, simulate or fuzz it in your own tests.
// [Models] lists the configurations that are checked against the TLA+ models of
// the same names in spec/paxos.
package paxostest
