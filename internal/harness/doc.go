// Package harness tests whole services, for Tenet's own tests. It has no code.
// See docs/internals/harness.md.
//
//	service      how a service is described: its start, its operations, its checker
//	services/    one description for each service; package systems lists them
//	contract     the promises of every service, and the scenarios that check them
//	sim          the first driver: deterministic simulation
//	inprocess    the second: real goroutines, for the race detector
//	faultrun     the third: real processes
//	servicetest  runs a description from go test
package harness
