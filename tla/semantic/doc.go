// Package semantic resolves the names in TLA+ modules, for protocol authors who
// write tools for specifications. It loads extended and instantiated modules,
// checks the number of arguments, and computes levels. It annotates the trees of
// package syntax without changing them, as go/types does for Go.
//
// Load reads a module and the modules that it needs with a Finder. It returns a
// Spec: the modules with what they declare and define, and an Info with the
// meaning of each name and the level of each expression. Spec.Expr does the
// same for a single expression.
//
// The rules are those of SANY, the parser that comes with TLC, including those
// that only cause warnings (Spec.Warnings). A name that already has a meaning
// cannot be bound. If two extended modules define the same name, the first
// definition counts. Levels are computed from the levels of arguments,
// definition by definition, and are as exact as SANY's. Names in proofs are not
// checked.
//
// Errors are of type *syntax.Error. If there are several, Load joins them.
package semantic
