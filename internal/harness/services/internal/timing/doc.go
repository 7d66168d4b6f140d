// Package timing checks the ticks and leases of the lock service and the key-value
// store, for Tenet's own tests. It needs the simulator, whose clocks are exact and
// whose goroutines need no locks.
//
// A process can be paused, so a check that something is late counts the expirations
// of a timer in that process, and not the elapsed time.
//
// The length of each tick is checked, except after a restore. A client must
// renew a lease while it needs it, and give it up one TTL, less the drift
// margin, after it sent the last successful renewal.
//
// Some clients use a link that refuses, loses and delays calls, because package
// replicated retries most errors before a client sees them.
package timing
