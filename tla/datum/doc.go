// Package datum implements the values of the TLA+ engine, for protocol authors
// who work with compiled specifications: integers, Booleans, strings, model
// values, sets and functions. To map Go state to TLA+, use package tla/value.
//
// A Datum is 16 bytes. Integers, Booleans, strings and model values are held
// inside it. Sets and functions are nodes that are shared and never change.
// Tuples, sequences and records are functions, with one equality, one order and
// one hash. Sets may be infinite or large (Nat, Int, STRING, Seq(S), SUBSET S,
// [S -> T], [f : S], S \X T). Membership in such a set is checked without its
// elements. The set is enumerated only when this is needed, in the canonical
// order.
//
// Like TLC, the package does not compare values if TLA+ leaves the result
// unspecified, as for 1 = "a". Operations then panic with an *Error. Package
// eval turns it into an error with its place in the specification.
//
// The package does not guess either. A filter, union, intersection or difference
// of infinite sets supports membership tests. It has no hash, and an operation
// that depends on its unknown size or equality panics with an *Error whose Limit
// is set.
//
// A value that leaves the engine becomes a value.Value (package tla/value),
// which is its own canonical encoding.
//
// Several goroutines may use the same values at once. A node remembers its hash
// and, if it is a lazy set, its elements. Both are written atomically, and each
// goroutine would compute the same.
//
// Where to look:
//
//   - datum.go, intern.go: the representation; strings and names of model
//     values are interned
//   - compare.go, hash.go: equality, the canonical order, hashes
//   - set.go, setops.go, filter.go: sets by their elements, and the operations
//     on sets
//   - lazy.go, power.go, product.go, size.go, draw.go: sets that are
//     represented by their form
//   - function.go, sequence.go, lambda.go, shape.go: functions, sequences,
//     functions given by a rule, records and shared domains
//   - change.go: values that are known by what they change, and made only when
//     they are needed
//   - print.go, convert.go, encode.go: text as TLC prints it, value.Value, bytes
//   - dictionary.go: fewer bytes for values that have parts in common
//   - tables.go: reading these bytes in another process
//   - memory.go: the limit for the memory of values
//   - permute.go: replacing model values, for SYMMETRY
package datum
