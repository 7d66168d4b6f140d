// Package paxosmodel builds the explore.System of Paxos and its register: its
// clients, properties and abstraction. Package paxostest adds the checks of
// tenet verify, and is the public API of both.
//
// The tests in ./paxos import this package and not paxostest. go test -fuzz
// compiles all imports of a test binary again, and those checks bring the TLA+
// engine and the runtime.
package paxosmodel
