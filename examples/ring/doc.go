// Package ring is a leader election in 40 lines, for protocol authors. The
// protocol is in ring_test.go. See docs/how-to-verify-your-own-protocol.md.
package ring
