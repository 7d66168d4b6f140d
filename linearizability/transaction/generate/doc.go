// Package generate makes transaction histories, for Tenet's own tests and
// benchmarks. It simulates the clients of a database with a chosen isolation
// level, and can inject an anomaly. The same seed gives the same history.
//
// Deprecated: This package exists only to test Tenet itself. To check your own
// transactions, use [github.com/tenet-go/tenet/linearizability/transaction].
package generate
