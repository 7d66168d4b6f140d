// Package protocols lists the protocols of this module, for Tenet's own tests
// and commands.
//
// # Adding a protocol
//
// Follow two-phase commit: twopc, twopc/twopctest, spec/twopc and
// docs/internals/twopc.md. Its system is in
// internal/check/protocols/twopcmodel, so that its fuzz target need not compile
// the other checks.
//
//  1. Write the machine: messages, records and their fold, and one handler per
//     spec action, with the action's name. A test compares the names.
//  2. Run machinetest.Run on it.
//  3. In <protocol>test, define the system with its client model, the
//     refinement mapping, the models, and the properties. Pair each property
//     with a Reachable one, which shows that it is not vacuous.
//  4. Write the spec in spec/<protocol>, with the same actions. It refines an
//     abstract spec, and has a .cfg for each model.
//  5. Define Evidence in <protocol>test, with an injected bug for each
//     property. The tenet commands read it, and evidencetest has the tests that
//     every protocol passes. A model is Quick if it takes about a second, and
//     Deep if no injected bug needs it. A quick model that takes longer goes
//     into Specification.Large, and a model that takes several seconds into
//     OnRequest.
//  6. Add a line to the list in this package. Its test then reports the checks
//     and the rows of docs/README.md that the protocol lacks.
//  7. Add an entry to mutants/scenarios.md for each known bug of other systems.
//  8. Add each such scenario as a transcript, and as a patch in
//     <protocol>test/testdata/bugs that reintroduces the bug. If no check
//     catches a mutant, explain in survivors.txt why it is harmless.
package protocols
