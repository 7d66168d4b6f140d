// Package simulation tests the host in compat/raft/internal/node with crashes
// between any two calls of a store, a transport or an FSM. It has only tests.
//
// A run is one goroutine in virtual time, and its seed decides everything. Each
// job of a node is a coroutine, which yields before and after each call. At such
// a boundary, the server may crash or the call may fail.
//
// To repeat a seed with the logs of its servers, or to try more seeds:
//
//	go test ./internal/simulation -run 'TestRandomRuns$' -first 17 -seeds 1 -logs
//	go test ./internal/simulation -run 'TestRandomRuns$' -seeds 10000 -timeout 0 -v
package simulation
