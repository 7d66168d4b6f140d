// Package recoverytest joins the protocols of package recovery to their checkers.
//
//   - system.go, models.go: the clusters whose schedules are all searched
//   - abstraction.go: the refinement map to spec/recovery
//   - rules.go: the steps of the code as applications of the proved rules
//   - properties.go, planted.go: what must hold, and a bug for each property
//   - simulation.go: clusters with failure detection, under faults
//   - processes.go: real processes
//   - evidence.go: all of it, for tenet verify
package recoverytest
