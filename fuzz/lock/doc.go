// Package lock has the fuzz target of the lock's table, leases and guards, for Tenet's own tests:
//
//	go test -fuzz . -fuzztime 30s ./fuzz/lock
package lock
