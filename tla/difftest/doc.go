// Package difftest compares the TLA+ engine with TLC on generated
// specifications, for Tenet's own tests.
//
// The corpora in testdata contain TLC's recorded results, so the tests do not
// need Java. With the flag -tlc, the tests run TLC again. With -tlc-write, they
// generate new corpora.
//
//   - expressions.txt, chosen.txt: generated and handwritten expressions
//   - models.txt, rules.txt: generated and handwritten models
//   - mapped.txt: generated models with ENABLED and fairness under a refinement
//     mapping, and with liveness under a VIEW
//   - fair.txt: generated models with fairness, for checks of partial graphs
//   - infinite.txt: generated questions about infinite sets, with TLC's results
//     for equivalent finite sets
//
// Deprecated: This package exists only to test Tenet itself. To run TLC on your
// own spec, use [github.com/tenet-go/tenet/tla/tlc].
package difftest
