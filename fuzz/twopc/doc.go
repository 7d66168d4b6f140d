// Package twopc has the fuzz target of two-phase commit, for Tenet's own tests:
//
//	go test -fuzz . -fuzztime 30s ./fuzz/twopc
package twopc
