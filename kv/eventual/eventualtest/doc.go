// Package eventualtest says how package eventual is explored, and holds its
// evidence.
//
//   - config.go: the systems; ghost.go: their clients, and what these were told;
//   - properties.go: what must hold; reachable.go: what must be seen;
//   - abstraction.go: the refinement map to spec/eventual/Eventual.tla;
//   - models.go: the bounds at which both are compared; workload.go: what is
//     simulated;
//   - planted.go: bugs that the properties find; evidence.go: all of it, for tools.
package eventualtest
