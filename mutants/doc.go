// Package mutants lists the bugs that are injected to show that the checks can
// fail, for Tenet's own tests:
//
//	tenet mutants raft --sample 20
//
// [Subjects] lists the code under test. Most bugs are patches in a
// testdata/bugs directory next to that code, in the format of
// [github.com/tenet-go/tenet/mutants/matrix.ReadPatches].
// [github.com/tenet-go/tenet/mutants/syntax] generates more from a package's
// syntax tree. [github.com/tenet-go/tenet/mutants/matrix] compiles each mutant
// and reports which checks catch it.
//
// The source files are not modified: the go command reads the changed files
// through -overlay. Tests require that each patch still applies and compiles.
// [mutants/scenarios.md] lists the failures of real systems that the
// patches reproduce.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
//
// [mutants/scenarios.md]: https://github.com/tenet-go/tenet/blob/main/mutants/scenarios.md
package mutants
