// Package multipaxosmodel builds the explore.System of Multi-Paxos: its
// clients, properties and abstraction. Package multipaxostest adds the checks
// of tenet verify, and is the public API of both.
//
// The tests in ./multipaxos import this package and not multipaxostest. go test
// -fuzz compiles all imports of a test binary again, and those checks bring the
// TLA+ engine and the runtime.
package multipaxosmodel
