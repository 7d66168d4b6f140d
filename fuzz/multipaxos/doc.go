// Package multipaxos has the fuzz target of Multi-Paxos's core, for Tenet's own tests:
//
//	go test -fuzz . -fuzztime 30s ./fuzz/multipaxos
package multipaxos
