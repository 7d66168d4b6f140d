// Package textbook is a minimal two-phase commit, for Tenet's own tests.
// Package twopc is the full protocol.
//
// It follows section 3 of Gray and Lamport, "Consensus on Transaction Commit"
// (2006), and its TLA+ module TwoPhase. There is one transaction, and there are
// no failures, timeouts or storage. Its state counts are known from TLC and
// other model checkers, so they validate the explorer.
//
// In the spec, a manager may prepare, abort or decide at any time. Here each of
// these steps is a request, because a state machine acts only on an input.
//
// Deprecated: This package exists only to test Tenet itself. To commit
// transactions, use [github.com/tenet-go/tenet/twopc/coordinator].
package textbook
