package smt_test

import (
	"cmp"
	"fmt"
	"testing"

	"github.com/tenet-go/tenet/tla"
)

// pairOfVariables is a specification with the variables x and y.
type pairOfVariables struct{ text, inv, init, next string }

func (s pairOfVariables) model(t *testing.T, constants string) *tla.Model {
	module := fmt.Sprintf(`---- MODULE M ----
EXTENDS Integers, Sequences, FiniteSets
CONSTANTS S, K, None
ASSUME K \subseteq Nat
VARIABLES x, y
%s
Inv == %s
Init == %s
Next == %s
====`, s.text, s.inv, s.init, s.next)
	return load(t, module, "INIT Init NEXT Next CHECK_DEADLOCK FALSE INVARIANT Inv CONSTANTS "+
		cmp.Or(constants, "S = {a, b} K = {1, 2} None = None"))
}
