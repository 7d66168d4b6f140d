// Package balancetest explores the real [choose.Table], and holds it to
// spec/balance/Balance.tla.
//
//   - process.go: a process with a table and its callers, as a machine;
//   - system.go: what may happen to it, the properties, and the refinement map;
//   - evidence.go: the models and the planted bugs.
//
// Package queueing has simulated backends, and package processes real ones.
package balancetest
