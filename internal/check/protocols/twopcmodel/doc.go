// Package twopcmodel builds the explore.System of two-phase commit: its
// clients, properties and abstraction. Package twopctest adds the checks of
// tenet verify, and is the public API of both.
//
// The tests in ./twopc import this package and not twopctest. go test -fuzz
// compiles all imports of a test binary again, and those checks bring the TLA+
// engine.
package twopcmodel
