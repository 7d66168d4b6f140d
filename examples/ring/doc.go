// Package ring is a leader election in 40 lines, for protocol authors. The
// protocol is in ring_test.go. See [docs/check/own-protocol.md].
//
// [docs/check/own-protocol.md]: https://github.com/tenet-go/tenet/blob/main/docs/check/own-protocol.md
package ring
