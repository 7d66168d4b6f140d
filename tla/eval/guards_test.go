package eval

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/datum"
)

// A disjunction branches as long as a variable has no value. After that it is
// only tested, also if the conjuncts before it look like guards.
func TestWhatFollowsGuards(t *testing.T) {
	const module = `---- MODULE M ----
EXTENDS Integers
CONSTANT Replaced
VARIABLE x
Step == x' = 1
Twice == x > 0 \/ x > 1
Then(first) == first /\ Twice
Init == x = 2
Next == %s
====
`
	for next, want := range map[string]int{
		`x > 0 /\ Twice /\ Step`:            2,
		`x > 0 /\ (x > 1 /\ Twice) /\ Step`: 2,
		`x > 0 /\ Step /\ Twice`:            1,
		`Step /\ (x > 0 /\ Twice)`:          1,
		`Then(x > 0) /\ Step`:               2,
		`Then(Step)`:                        1,
		`Then(UNCHANGED x)`:                 1,
		`x > 0 /\ Replaced /\ Twice`:        1,
	} {
		t.Run(next, func(t *testing.T) {
			p, err := compile(t, fmt.Sprintf(module, next), "CONSTANT Replaced <- Step INIT Init NEXT Next")
			require.NoError(t, err)
			successors := 0
			err = p.Evaluator(Host{}).Next(State{datum.Int(2)}, func(int, State) bool {
				successors++
				return true
			})
			require.NoError(t, err)
			require.Equal(t, want, successors)
		})
	}
}

func TestNestedActionsAreCompiledOnce(t *testing.T) {
	size := func(depth int) int {
		next := `x' = x + 1`
		for range depth {
			next = `x > 0 /\ (` + next + `)`
		}
		p, err := compile(t, "---- MODULE M ----\nEXTENDS Integers\nVARIABLE x\nInit == x = 1\nNext == "+next+"\n====\n", "INIT Init NEXT Next")
		require.NoError(t, err)
		return p.compiler.size
	}
	require.LessOrEqual(t, size(40), 2*size(20))
}
