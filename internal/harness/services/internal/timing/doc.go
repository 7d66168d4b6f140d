// Package timing checks the ticks and leases of the lock service and the key-value
// store, for Tenet's own tests. It needs the simulator, whose clocks are exact and
// whose goroutines need no locks.
//
// A process can be paused, so a check that something is late counts the expirations
// of a timer in that process, and not the elapsed time.
package timing
