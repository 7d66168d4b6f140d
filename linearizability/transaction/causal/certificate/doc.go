// Package certificate verifies the verdicts of package causal, for protocol
// authors; applications use
// [github.com/tenet-go/tenet/linearizability/transaction]. It shares no code
// with package causal.
//
// A history is a list of operations. The relation so is the order of each
// session, the relation wr leads from each write to the reads that returned it,
// and co is the transitive closure of both.
package certificate
