// Package liveness searches a graph for a fair infinite path that satisfies a
// temporal formula, for protocol authors who build their own checks. With the
// negation of a property, such a path is a counterexample. The package knows no
// TLA+: each step is labeled with the atoms that are true of it. Package
// tla/check applies the same search to specifications.
//
// It follows Manna and Pnueli's tableau method. The graph is multiplied by what
// the formula still demands. A path exists if and only if this product has a
// strongly connected part that is fair, and that puts off no Eventually forever.
package liveness
