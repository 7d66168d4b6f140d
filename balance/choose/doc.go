// Package choose makes the decisions of a load balancer. It is pure: the caller
// gives it the time and a seed. Package balance adds a clock and a lock, and is
// what services import. This package is for simulators and event loops.
//
//   - config.go: backends, policies and settings;
//   - table.go: the [Table] of backends, and requests that begin and end;
//   - health.go: which backends serve: ejection, health, slow start, zones;
//   - load.go: the policies that take turns;
//   - bid.go: the policies that look at the load;
//   - latency.go: the moving average of PeakEWMA;
//   - hash.go: the policies that look at a key.
//
// spec/balance/Balance.tla specifies open requests, ejection and health.
package choose
