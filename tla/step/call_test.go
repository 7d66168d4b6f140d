package step_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/datum"
	"github.com/tenet-go/tenet/tla/eval"
	"github.com/tenet-go/tenet/tla/value"
)

func TestCallEvaluatesArgumentsAfterGuards(t *testing.T) {
	m, err := tla.Load(fstest.MapFS{"Q.cfg": {Data: []byte("INIT Init NEXT Next")}, "Q.tla": {Data: []byte(`---- MODULE Q ----
EXTENDS Sequences
VARIABLE q
Init == q = <<>>
Pop(n) == q # <<>> /\ q' = Tail(q)
Next == Pop(Head(q))
====`)}}, "Q.cfg")
	require.NoError(t, err)
	steps, err := m.Program.Steps()
	require.NoError(t, err)
	call, err := steps.Call("Pop", 1)
	require.NoError(t, err)
	judge, args := steps.Judge(eval.Host{}), []datum.Datum{datum.Int(1)}
	for q, want := range map[value.Value]bool{value.Tuple(): false, value.Tuple(value.Int(1)): true, value.Tuple(value.Int(2)): false} {
		s, enabled := eval.State{datum.FromValue(q)}, false
		require.NoError(t, judge.Successors(call, args, s, func(eval.State) bool { enabled = true; return true }))
		require.Equal(t, want, enabled, q)
		require.Equal(t, want, judge.ExplainCall(call, args, s, nil).Failed == 0, q)
	}
}
