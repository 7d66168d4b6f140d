// Package generate makes random histories of objects, for Tenet's own tests and
// benchmarks. [Random] simulates overlapping clients and can inject anomalies.
// [Small] makes tiny histories, about half of which are violations.
//
// The simulated objects are implemented independently of package model. The
// same seed gives the same history.
package generate
