// Package cluster has the fuzz target for whole nodes of package replicated,
// for Tenet's own tests:
//
//	go test ./fuzz/cluster -run '^$' -fuzz FuzzNodes -fuzztime 30s
//
// To fuzz your own state machine in the same way, use replicatedtest.Fuzz.
package cluster
