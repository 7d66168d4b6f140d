// Package raft has the fuzz target of Raft's core, for Tenet's own tests:
//
//	go test -fuzz . -fuzztime 30s ./fuzz/raft
package raft
