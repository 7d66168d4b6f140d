// Package fairpath searches a graph for a fair infinite path that satisfies a
// temporal formula, for Tenet's own tests and model checker. Package
// tla/liveness is its public form. The graph, and all that the search keeps for
// each state, are paged arrays, so they may exceed memory.
//
// It follows Manna and Pnueli's tableau method. The graph is multiplied by what
// the formula still demands. A path exists if and only if this product has a
// strongly connected part that is fair, and that puts off no Eventually forever.
// The edges of the product are not stored: they follow from the graph's steps.
//
//   - formula.go: formulas, and what they demand after a step
//   - graph.go, product.go: graphs, and their product with a formula
//   - component.go: strongly connected parts that are fair
//   - lasso.go: [Find], and the path that it returns
package fairpath
