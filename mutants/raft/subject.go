// Package raft defines the mutants of Raft, for Tenet's own tests.
//
// Deprecated: This package exists only to test Tenet itself. To run the
// mutants, use the command tenet mutants.
package raft

import (
	"github.com/tenet-go/tenet/mutants/matrix"
	"github.com/tenet-go/tenet/raft/rafttest"
)

// Subject returns what is planted, and who looks for it.
//
// Deprecated: use mutants.Subjects.
func Subject() *matrix.Subject { return matrix.Of(rafttest.Evidence()) }
