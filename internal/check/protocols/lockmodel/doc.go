// Package lockmodel builds the explore.System of the lock service: its clients,
// properties and abstraction. Package locktest adds the checks of tenet verify,
// and is the public API of both.
//
// The tests in ./lock import this package and not locktest. go test -fuzz
// compiles all imports of a test binary again, and those checks bring the TLA+
// engine and the runtime.
package lockmodel
