// Package exhaustive searches all worlds of an explore.System, breadth first.
// Within the system's bounds its result is a proof, and a violation comes with
// one of the shortest runs to it.
//
//	found, err := exhaustive.Check(ctx, system, exhaustive.Options{})
//
// # How it searches
//
// A world is a vector of small numbers. Each stands for a site, which is a node
// with its inbox, and the last for the environment: the ghost and the faults
// spent. Sites and environments are interned by their canonical bytes. What may
// happen at a site depends on little else, so it is computed once, by the real
// machine, and remembered: in most worlds no code of the protocol runs at all.
// The transitions are the same as those of explore.System.Transitions; a test
// compares the two.
//
// The fingerprint of a world is the sum of 64-bit hashes of its components, so
// a step changes it by a difference that is known beforehand. Two worlds with
// the same fingerprint are treated as one: Result.Collision bounds the
// probability that this has happened at all. A reported violation is always
// real, because its run is repeated step by step in the system itself.
//
// Workers share the worlds of a level, and insert fingerprints without locking
// each other out. The numbers in the result and the choice of the violation do
// not depend on the number of workers: a level is always finished, and the
// least violation in it is reported. Levels are kept, packed, to find the way
// back to the initial world. With Options.Memory, levels and fingerprints that
// do not fit are written to files.
//
// # What it checks
//
//   - the contract of machines, in each step (explore.Contract)
//   - properties of the kind Always in each world, and whether those of the
//     kind Reachable are seen anywhere
//   - properties of the kind Eventually, on the graph of the worlds where they
//     do not hold. A run violates one if it ends where nothing fair can happen,
//     or if it goes around a cycle such that each fair event that is possible
//     in all of its worlds happens in it (weak fairness for each event, as
//     Event.String names it). The graph is held in memory.
//   - refinement, with Options.Spec: each step is a step of its own action in
//     the specification, or leaves the state unchanged and is allowed to. The
//     specification is asked about each (state, action, state) once.
//
// # Reductions
//
// [Options.Reduce] reaches much larger systems with an unreliable network, by
// skipping worlds that a stored world can simulate. See [Reductions].
//
// # Files
//
//   - options.go: options and results
//   - intern.go, edges.go, space.go: sites, environments and what may happen at
//     them
//   - expand.go: the successors of a world
//   - search.go, worker.go: level after level; refine.go: the specification;
//     trace.go: the run to a violation
//   - table.go, archive.go, spill.go: what was visited, in memory and in files
//   - graph.go, fair.go: properties of the kind Eventually
//   - symmetry.go, canonical.go: nodes that can be exchanged
//   - reduce.go: the reduced search; cover.go: how it compares worlds;
//     outlook.go: dead messages; mirror.go: its symmetry
package exhaustive
