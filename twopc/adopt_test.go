package twopc_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

func TestAdoptTakesOnlyNewTransactionsOfThePresentEpoch(t *testing.T) {
	p, err := twopc.New(twopc.Config{Coordinators: []machine.NodeID{1}, Participants: []machine.NodeID{2}})
	require.NoError(t, err)
	c := p.Recover(1, p.Empty(1), new(machine.Output)).(*twopc.Coordinator)
	txn := twopc.Txn{Coordinator: 1, Epoch: 1, Number: 77}
	require.False(t, c.Adopt(txn, new(machine.Output)), "the epoch is not durable")
	c.Step(machine.Persisted{Seq: 1}, new(machine.Output))

	for _, other := range []twopc.Txn{{Coordinator: 3, Epoch: 1}, {Coordinator: 1, Epoch: 0}, {Coordinator: 1, Epoch: 2}} {
		require.False(t, c.Adopt(other, new(machine.Output)), other)
	}
	require.Empty(t, c.Transactions())

	var out machine.Output
	require.True(t, c.Adopt(txn, &out))
	require.Equal(t, []machine.TimerChange{{Timer: twopc.VoteTimer{Txn: txn}}}, out.Timers)
	require.False(t, c.Adopt(txn, new(machine.Output)), "it has the transaction")

	c.Step(machine.Request{ID: 1, Op: twopc.Commit{Txn: txn, Participants: twopc.NewNodeSet(2)}}, new(machine.Output))
	c.Step(machine.Receive{From: 2, Message: twopc.Vote{Txn: txn, Choice: twopc.Yes}}, new(machine.Output))
	c.Step(machine.Persisted{Seq: 2}, new(machine.Output))
	require.Equal(t, twopc.Committed, c.Outcome(txn))
}
