// Package userdocs checks, for Tenet's own tests, that a program or command line
// that follows the user docs of the last release still works:
//
//	go test -tags extended ./internal/selftest/userdocs
//
// The tests take the release's files from git, so they need a full clone. They
// check against the checkout that:
//
//   - the README's program runs, and prints what the README says;
//   - the programs in examples, the files of Example functions, and the Go code
//     that a user's page shows still type-check;
//   - each qualified Go name, package path and fuzz target that such a page shows
//     still exists;
//   - with TENET_FULL=1, the pages' "sh run" blocks end with the stated exit codes.
//
// A user's page is any Markdown file that is not for contributors. A file that
// imports one of Tenet's internal packages is not a user's program, so only its
// lines that a page shows count.
//
// breaks_test.go lists the deliberate breaks. The flags of tenet and tenet-kv, and
// the results of further command lines, are in testdata/recording beside each.
package userdocs
