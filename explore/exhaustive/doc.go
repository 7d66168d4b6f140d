// Package exhaustive is a breadth-first model checker for an explore.System,
// for protocol authors. It visits every state within the system's bounds, and
// returns a shortest counterexample for a violation.
//
//	found, err := exhaustive.Check(ctx, system, exhaustive.Options{})
//
// # What it checks
//
//   - The contract of state machines (explore.Contract), in each step.
//   - Safety properties (explore.Always) in each state, and that each
//     reachability goal (explore.Reachable) holds in some state.
//   - Liveness properties (explore.Eventually), on the graph of the states in
//     which the property is false. A run violates one if it ends where no fair
//     event is enabled, or if it follows a cycle that takes every fair event
//     that is enabled throughout the cycle. That is weak fairness for each
//     event, as Event.String identifies it. The graph is held in memory.
//   - Refinement, with Options.Spec: each step is a step of its action in the
//     spec, or an allowed stuttering step. Each distinct (state, action, state)
//     is checked once.
//
// # Limits
//
// States are compared by 64-bit fingerprints, so a hash collision can hide
// states. Result.Collision bounds the probability of any collision. A reported
// violation is always real, because its run is replayed in the system itself.
//
// [Options.Reduce] handles much larger systems with an unreliable network, by
// skipping states that a stored state can simulate. See [Reductions].
//
// # How it searches
//
// A state is a vector of small integers: one per site, which is a node with its
// inbox, and one for the environment, which is the client model and the crash
// count. Sites and environments are interned by their canonical encoding. The
// transitions of a site are computed once, by the real state machine, and
// cached, so most states run no protocol code. A test compares the transitions
// with those of explore.System.Transitions. A fingerprint is the sum of the
// hashes of a state's components, so a step updates it by a precomputed
// difference.
//
// Workers share the states of one depth, and insert fingerprints without
// blocking each other. The counts and the reported violation do not depend on
// the number of workers: the search finishes the current depth and reports its
// least violation. It keeps earlier depths in packed form, to reconstruct the
// run. With Options.Memory, states and fingerprints that do not fit spill to
// files.
package exhaustive
