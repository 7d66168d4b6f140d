// Package paxos has the fuzz target of Paxos and its register, for Tenet's own tests:
//
//	go test -fuzz . -fuzztime 30s ./fuzz/paxos
package paxos
