// Package graph holds the state graph of a TLA+ specification, for protocol
// authors who validate a program's steps by looking them up in it. [Explore]
// builds the graph. [Read] reads a graph that TLC has written with -dump
// dot,actionlabels.
//
// A [Graph] is an [github.com/tenet-go/tenet/explore.Spec]: a step of the code
// is a step of the specification if the graph has an edge between the two
// states that is labeled with the action of the step. The graph notes which
// edges were looked up, so that [Graph.Untaken] returns steps that the
// specification allows and the code never made.
//
// # Assumptions about dumps
//
// TLC 2.18 dumps every state once. For every state, it dumps one edge for each
// successor that it generates, with the name of the action. It does so even if
// the successor is already known, if the same or another action has led there
// before, or if the successor is the state itself. So a stuttering step of an
// action is in the graph if and only if the formula of the action allows it.
// The stuttering steps that [Next]_vars adds belong to no action and are not in
// the graph. A successor that a CONSTRAINT excludes appears neither as a state
// nor as an edge, so steps of the code to it are errors. The tests of this
// package check these assumptions with TLC.
//
// TLC names an edge by the innermost definition, below Next, whose parameters
// are constants. So Next must be a disjunction of named actions: otherwise all
// edges are named Next. Parameters are not in the name.
//
// The dump identifies states by their 64-bit fingerprints. Within a graph,
// states are compared by their values.
package graph
