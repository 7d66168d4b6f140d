// Package generate makes random histories of objects, for Tenet's own tests and
// benchmarks. [Random] simulates overlapping clients and can inject anomalies.
// [Small] makes tiny histories, about half of which are violations.
//
// The simulated objects are implemented independently of package model. The
// same seed gives the same history.
//
// Deprecated: This package exists only to test Tenet itself. To record a
// history of your own system, use
// [github.com/tenet-go/tenet/linearizability/history].
package generate
