// Package architecture checks the rules of docs/internals/architecture.md that the
// compiler cannot check, for Tenet's own tests.
//
//   - layers.go: the layer of each directory, which the list of checks reads too;
//   - tree_test.go: the source of the module as the rules see it;
//   - imports_test.go: which packages may import which;
//   - purity_test.go: protocols do not read clocks, draw random numbers, start
//     goroutines, select, or depend on the order of maps;
//   - size_test.go: sizes and names of files and packages;
//   - tiers_test.go: every production package has tests without a build tag;
//   - checkout_test.go: a clone on Windows has the same files and bytes;
//   - architecture_test.go: runs all rules over the module, one subtest each,
//     and every rule over small trees that break it, which shows that every
//     rule can fail.
package architecture
