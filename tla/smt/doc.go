// Package smt proves that the invariants of a TLA+ specification are inductive,
// for protocol authors. Unlike model checking, a proof covers constants of any
// size.
//
// [Prove] takes an ordinary model. It infers types from the ASSUMEs and from
// invariants such as TypeOK, translates the specification to first-order logic,
// and has each obligation decided by a [Solver] (Z3 or cvc5) or by a prover in Go,
// whose [Certificates] a small checker verifies. [Weaken] shows that the proof needs
// each guard. The guide, [docs/check/proofs.md], says what is trusted. The
// sections below also define what "tenet spec prove" accepts and assumes.
//
// [Induction] is the lower level: the caller gives the types in Go, and gets a
// [Theory] with the queries of the proof.
//
// # Types
//
// A model states the types of its constants and variables as follows:
//
//	CONSTANT Node, a set in the model          any set, possibly empty
//	CONSTANT Idle, a model value or string     an element, which may share a set with others
//	ASSUME Term \subseteq Nat, Last \in Nat    numbers
//	ASSUME Quorum \subseteq SUBSET Node        sets over which formulas may quantify
//	ASSUME None \notin Node                    another constant
//	ASSUME Owner \in [Tx -> Node]              another constant
//	x \in T or x \subseteq T                   as a conjunct of an invariant, the type of x
//
// Without such a conjunct, Init must show the type of x, or no invariant may
// read x. A type T is built from the constant sets above, BOOLEAN, sets of
// strings, ranges, [S -> T], SUBSET S, Seq(S), S \X T, [a : S, b : T] and \cup.
// It may have:
//
//   - records with different fields, as in [from : Node] \cup [count : Nat];
//   - model values beside numbers or records, as in Nat \cup {Nil}, but not
//     beside sets, sequences or Booleans, and no strings beside numbers;
//   - sequences and sets inside the elements of a set, as in SUBSET [entries :
//     Seq(Value)], but no other functions.
//
// With a sequence or a set of records inside a set, an obligation that does not
// hold is undecided and not failed, and no counterexample is printed. The same
// holds with a quantifier over sequences, or over sets of strings or records.
//
// # Supported TLA+
//
//   - Logic, bounded quantifiers, set operators, filters, {e : x \in S},
//     functions, DOMAIN, EXCEPT with paths, records, tuples, IF, CASE, CHOOSE,
//     LET, operators as arguments, and INSTANCE.
//   - Sequences: Len, Append, Head, Tail, SubSeq and \o.
//   - IsFiniteSet, and Cardinality of sets of model values or numbers. A
//     majority, as in 2 * Cardinality(Q) > Cardinality(Node), needs no
//     arithmetic. A counter that equals a cardinality needs a Solver.
//   - Integers. Certificates know comparisons, literals and adding a small
//     literal. Other arithmetic needs a Solver, and the report counts the
//     obligations that rest on it.
//   - PROPERTIES of the forms []P and [][A]_v, and so the safety part of a
//     refinement.
//
// Invariants and properties may use nothing else: no RECURSIVE, ENABLED,
// constant operators, SelectSeq, @@ or :>. A function's domain must be written
// as in its type. The subscript of [][Next]_vars must list all variables.
// Definitions may expand to 2 million expressions.
//
// Init and the actions may use the operators without a translation. The proof
// then covers more steps than the specification has:
//
//   - A guard that uses one may be true or false. An obligation that needs the
//     guard is undecided, and the report names the operator.
//   - A variable that gets its value from one, as in top' = Most(seen), may
//     have any value. No invariant may read that variable, not even TypeOK.
//   - A constant operator may give such a variable its value, as Send(m, wire,
//     wire') does. The proof then assumes that the operator assigns the
//     variable.
//
// # Well-definedness
//
// A proof shows that in each state that satisfies the invariants:
//
//   - no function is applied outside its domain, and no record lacks a field
//     that is read;
//   - each CASE has a matching arm, and each CHOOSE an element;
//   - each step assigns every variable, and assigns it before reading it;
//   - each assigned value has the shape of the variable's type: a pair is not
//     given a sequence of three;
//   - each operand of arithmetic is a number, and not a model value;
//   - no divisor is below 1, no sequence is too short for Head, Tail or SubSeq,
//     and each Assert holds.
//
// These obligations follow TLC's order of evaluation, so n \in DOMAIN f /\ f[n]
// > 0 is well-defined. An EXCEPT outside the domain changes nothing, as TLA+
// defines it.
//
// # What a proof may assume
//
// Nothing is assumed or skipped without an entry in the [Result]:
//
//   - ASSUMEs that contradict each other make the proof fail. If neither the
//     model nor a prover shows that they can be true, that is an assumption.
//   - Constants whose ASSUMEs leave their kind open get it from their values in
//     the model. That adds assumptions such as Last \in Nat, Nil \notin Node,
//     IsFiniteSet(Node) or "Nil is a model value".
//   - Parts of actions without a translation are assumed to be well-defined
//     wherever they are evaluated. That covers the whole expression, even if
//     the report shortens its text.
//   - A replacement by a subset, such as Nat <- 0..3, bounds only the test on
//     reachable states, as do CONSTRAINT and SYMMETRY. What is a subset is
//     judged at the model's constants.
//   - With any other replacement, such as Limited = FALSE, the invariants are
//     proved both with and without it. If it has no translation, they are
//     proved only without it, provided that the test has covered all reachable
//     states with it. Replacing a definition that reads variables is an error.
//   - The test leaves out a formula that the model checker cannot evaluate. If
//     that is Init or an action, the whole test is left out.
//
// # Hard proofs
//
// Each function from S to T, and each \E over T inside an \A over S, leads from
// the type S to T. If these edges form no cycle, the obligation is decidable.
// Otherwise the solver may not finish, and [Obligation.Cycle] names the
// formulas. The command prints them for an undecided obligation, or with
// --verbose.
//
// THEOREMs limit the lemmas that an obligation may use. Here, A, B and C are
// invariants of the model. The types and ASSUMEs are premises of every THEOREM,
// whether it lists them or not.
//
//	A /\ B => C                       C is proved once from A and B, not for each action
//	A /\ B /\ Next => C'              the proof that actions preserve C uses only A, B and C
//	NameByInduction == A /\ B => C    C begins with \A over numbers, and may be assumed for smaller ones
//
// A ByInduction theorem uses the lexicographic order on the numeric variables
// that C binds first. The usual THEOREMs of a TLAPS proof, Init => A, A /\
// [Next]_vars => A' and Spec => []A, are covered by the obligations. Their
// proof steps are not read.
//
// # Soundness of the translation
//
// A set such as Node is a predicate on a sort, which may have more elements. A
// sort of numbers stands for all integers, of which a script states the order,
// the literals and the successor. Sums, cardinalities and sets as values are
// symbols with axioms that are true of them. So each behavior of the specification
// gives a model of the formulas, and "unsat" holds for all of them.
//
// The converse is false. So "sat" makes an obligation fail only if the formulas
// have none of these approximations, or are still true when the model is
// completed to the integers and to all subsets. Otherwise a Solver tries again
// with its theory of integers, and if that does not decide the obligation, it is
// undecided.
//
// An ill-defined expression, such as a function applied outside its domain, has
// an arbitrary value, and the lemmas must be inductive whichever it is. Further
// obligations show that no such expression is evaluated in a state that satisfies
// the lemmas, in the order in which the model checker evaluates.
//
// CHOOSE is a function of the free names of its predicate, whose value satisfies
// the predicate if any element does.
//
// The symbols of a variable hold only values of its type's shape, so each
// assignment has an obligation that its value fits, unless the text shows it. In an
// action, a formula without a translation may be true or false.
//
// [Theory.Compare] and [CompareOnWalks] check the translation against the engine
// of package tla. Before a proof, [Prove] checks that the translation allows the
// steps that the engine takes in the model.
//
// [docs/check/proofs.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/proofs.md
package smt
