package linearizability_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/linearizability"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/follow"
	"github.com/tenet-go/tenet/linearizability/history"
	"github.com/tenet-go/tenet/linearizability/model"
)

// carelessWallet does not skip failed operations, and gives all actions one Op.
type carelessWallet struct {
	wallet
	op model.Op
}

func (w carelessWallet) Decode(op *history.Operation) (model.Action, error) {
	a := model.Action{Op: w.op, Known: op.Status == history.OK, A: op.Input, B: op.Output}
	if op.F == "withdraw" {
		a.Code = codeWithdraw
	}
	return a, nil
}

// walletCall moves 10 units. A withdrawal that ends with EventOK returns true.
type walletCall struct {
	f   string
	end history.EventType
}

// checkWallet requires one outcome from all checkers, and returns their reasons.
func checkWallet(t *testing.T, m model.Model, want engine.Outcome, calls ...walletCall) (reasons []string) {
	t.Helper()
	r := history.NewRecorder()
	client := r.Client()
	follower, err := follow.New(m, follow.Options{})
	require.NoError(t, err)
	for _, call := range calls {
		e := history.Event{HasProcess: true, F: call.f, Value: history.Int(10), Time: history.NoTime}
		require.NoError(t, follower.Add(t.Context(), e))
		client.Invoke(call.f, history.Nil, e.Value)
		e.Type, e.Value = call.end, history.Nil
		if call.end == history.EventFail {
			client.Fail(history.Nil)
		} else {
			e.Value = history.Bool(true)
			client.OK(e.Value)
		}
		require.NoError(t, follower.Add(t.Context(), e))
	}
	require.NoError(t, follower.Close(t.Context()))
	require.Equal(t, want, follower.Status().Outcome, "follow")
	reasons = append(reasons, follower.Status().Why)
	for _, level := range []linearizability.Consistency{linearizability.Linearizable, linearizability.Sequential} {
		v, err := linearizability.Check(t.Context(), m, r.History(), linearizability.Options{Consistency: level})
		require.NoError(t, err)
		require.Equal(t, want, v.Outcome, level)
		// A violation of sequential consistency has no certificate.
		certified := want == engine.Valid || want == engine.Invalid && level == linearizability.Linearizable
		require.Equal(t, certified, v.Certified, level)
		require.Equal(t, want == engine.Undecided, v.Vacuous(), level)
		reasons = append(reasons, v.Why)
	}
	return reasons
}

func TestFailedOperationsHaveNoEffectInAnyModel(t *testing.T) {
	m := carelessWallet{op: model.Other}
	deposit := walletCall{"deposit", history.EventOK}
	withdraw := walletCall{"withdraw", history.EventOK}
	checkWallet(t, m, engine.Invalid, deposit, walletCall{"deposit", history.EventFail}, withdraw, withdraw)
	checkWallet(t, m, engine.Valid, deposit, walletCall{"withdraw", history.EventFail}, withdraw)
}

func TestAModelThatSkipsEverythingIsNamedAsTheCause(t *testing.T) {
	var m carelessWallet
	for _, why := range checkWallet(t, m, engine.Undecided, walletCall{"withdraw", history.EventOK}) {
		require.Contains(t, why, "Decode must set Action.Op")
	}
	for _, why := range checkWallet(t, m, engine.Undecided, walletCall{"withdraw", history.EventFail}) {
		require.Contains(t, why, "no operation succeeded")
	}
}
