// Package causaltest connects the nodes of package causal to the explorer and to
// their specification.
//
//   - config.go: [Config] and [System], what is explored; models.go: [Models],
//     the configurations that have a TLA+ model of the same name; workload.go:
//     [Workload], those of simulations
//   - ghost.go: [Ghost], the sessions, and what they were told
//   - properties.go, reachable.go: what must hold, and what must be seen;
//     history.go: what the sessions saw, for the checker of histories
//   - abstraction.go: [Abstraction], from worlds to states of
//     spec/causal/Causal.tla
//   - evidence.go: [Evidence], all of it for the tools; planted.go: its bugs
package causaltest
