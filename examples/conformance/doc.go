// Package conformance holds examples, for applications, that check Go code
// against a TLA+ spec. Each subdirectory is one example, and [README.md] lists
// them.
//
// [README.md]: https://github.com/tenet-go/tenet/blob/main/examples/conformance/README.md
package conformance
