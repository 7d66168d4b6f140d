// Package causal checks single reads and writes for causal consistency, PRAM
// and session guarantees, for applications. CheckOperations in
// [github.com/tenet-go/tenet/linearizability/transaction] runs it on a recorded
// history and verifies the result.
//
// No value is written to a key twice, so the history shows which write each
// read has read: this is the relation wr. The relation so is the order of each
// session. The causal order co is the transitive closure of so and wr. All
// models here require that co has no cycle, and that every value that was read
// was written.
//
// CC, CCv and CM are those of Bouajjani, Enea, Guerraoui and Hamza (On
// verifying causal consistency, POPL 2017), who show that each holds if a few
// patterns are absent. PRAM is that of Lipton and Sandberg (1988): CM without
// causality between sessions. The session guarantees are those of Terry et al.
// (Session guarantees for weakly consistent replicated data, PDIS 1994), whose
// servers order conflicting writes in the same way. So there is one order of
// all writes. The constants of Model define them.
//
// These are the implications: CM implies CC and PRAM. CCv implies CC, and is
// the same as all four session guarantees together. CC and CM imply neither
// ReadYourWrites nor MonotonicReads, since they let sessions see concurrent
// writes in different orders, which Terry's servers do not. MonotonicWrites and
// WritesFollowReads forbid more than all models do only together with
// MonotonicReads; alone, they hold for every history in which co has no cycle
// and every value that was read was written. Model.Implies reports these
// implications.
//
// CC, CCv and sets of guarantees take time proportional to operations times
// sessions, a single guarantee takes time proportional to operations. CM and
// PRAM take time proportional to operations times sessions for each round of a
// fixpoint; in practice there are few rounds.
//
// A session is a process. Clients of Jepsen and of history.Recorder change
// their process number after an operation of unknown outcome, and so begin a
// new session.
package causal
