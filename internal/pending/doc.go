// Package pending has the bookkeeping that the replicated logs raft and
// multipaxos share, for protocol authors within this module: proposals that
// wait to be committed, reads that wait for a leader check, effects that wait
// for the disk, and the bounds of snapshot chunks.
//
// It is part of both cores, so it is deterministic and does no I/O. Each log
// keeps its own request and result types, and decides what is committed and
// what a quorum is.
package pending
