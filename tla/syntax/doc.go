// Package syntax parses and prints TLA+ modules, for protocol authors who write
// tools.
//
// Parse reads the text of a module. If the text is wrong, it returns an error
// of type *Error that gives the position and what was expected, and quotes the
// line. Parse accepts what the language's grammar accepts (Lamport, Specifying
// Systems, chapter 15, with the extensions of TLA+ version 2: RECURSIVE,
// LAMBDA, labels, subexpression names, proofs), in ASCII and in Unicode. This
// includes column-sensitive lists of conjuncts and disjuncts, ranges of
// precedence, and nested comments. The syntax of proofs is checked, but the
// tree has only the statements that they prove. Package semantic resolves the
// names.
//
// Print writes a tree as text that reads back as the same tree. Inspect and
// Children walk trees, Equal compares them.
//
// # Differences from SANY
//
// SANY fails some cases of its own corpus of syntax tests. There, this package
// follows the corpus: it accepts -(a, b), A!!!(a, b), a & -b, .5, "\*", [][x
// \in S]_v, and a CASE in a list in a CASE; it rejects I!lab :: e and LOCAL in
// LET. An operator's symbol without arguments is an error where an expression
// is expected; SANY leaves this error to its semantic analysis. In {x \in S /\
// y} the element is (x \in S) /\ y; SANY takes S /\ y for the set. A keyword
// may be the name of a field everywhere.
package syntax
