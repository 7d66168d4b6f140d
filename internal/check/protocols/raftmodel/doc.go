// Package raftmodel builds the explore.System of Raft: its clients, properties
// and abstraction. Package rafttest adds the checks of tenet verify, and is the
// public API of both.
//
// The tests in ./raft import this package and not rafttest. go test -fuzz
// compiles all imports of a test binary again, and those checks bring the TLA+
// engine and the runtime.
package raftmodel
