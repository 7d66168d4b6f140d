package twopc_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
)

func TestConfigurationErrorsAreListed(t *testing.T) {
	for _, c := range []struct {
		config twopc.Config
		want   []string
	}{
		{twopc.Config{}, []string{"there are no coordinators", "there are no participants"}},
		{
			twopc.Config{Coordinators: []machine.NodeID{1, 1}, Participants: []machine.NodeID{1, 2, 2}},
			[]string{"a coordinator is listed twice in [1 1]", "a participant is listed twice in [1 2 2]", "node 1 is both a coordinator and a participant"},
		},
	} {
		_, err := twopc.New(c.config)
		for _, want := range c.want {
			require.ErrorContains(t, err, want)
		}
	}
	require.Equal(t, twopc.NewNodeSet(0), protocol.Coordinators())
	require.Equal(t, twopc.NewNodeSet(1, 2, 3), protocol.Participants())
}

func TestNodesOfNoClusterPanic(t *testing.T) {
	require.PanicsWithValue(t, "twopc: node 9 is neither a coordinator nor a participant", func() { protocol.Empty(9) })
	for id, storage := range map[machine.NodeID]machine.Durable{
		0: protocol.Empty(1), 1: protocol.Empty(0), 9: protocol.Empty(1),
	} {
		require.Panics(t, func() { protocol.Recover(id, storage, &machine.Output{}) }, "node %d", id)
	}
}

func TestStorageRefusesWhatCannotFollow(t *testing.T) {
	prepared := twopc.PreparedRecord{Txn: txn1, Peers: bothOf}
	for _, c := range []struct {
		id      machine.NodeID
		records []machine.Record
		want    string
	}{
		{0, []machine.Record{twopc.EpochRecord{Epoch: 1}, twopc.EpochRecord{Epoch: 1}}, "epoch 1 after epoch 1"},
		{0, []machine.Record{twopc.EpochRecord{Epoch: 2}}, "epoch 2 after epoch 0"},
		{0, []machine.Record{twopc.EpochsRecord{}}, "nonzero epoch"},
		{0, []machine.Record{twopc.EpochRecord{Epoch: 1}, twopc.EpochsRecord{Epoch: 2}}, "needs empty storage"},
		{0, []machine.Record{twopc.CommitRecord{Txn: txn1}, twopc.EpochsRecord{Epoch: 2}}, "needs empty storage"},
		{0, []machine.Record{twopc.CommitRecord{Txn: txn1}, twopc.CommitRecord{Txn: txn1}}, "is a duplicate"},
		{0, []machine.Record{twopc.EndRecord{Txn: txn1}}, "without its commit record"},
		{0, []machine.Record{prepared}, "storage of a coordinator: a record of type twopc.PreparedRecord"},
		{1, []machine.Record{prepared, prepared}, "cannot follow"},
		{1, []machine.Record{twopc.CommittedRecord{Txn: txn1}}, "cannot follow"},
		{1, []machine.Record{twopc.AbortedRecord{Txn: txn1}, prepared}, "cannot follow"},
		{1, []machine.Record{prepared, twopc.CommittedRecord{Txn: txn1}, twopc.AbortedRecord{Txn: txn1}}, "cannot follow"},
		{1, []machine.Record{prepared, twopc.ForgottenRecord{Txn: txn1}}, "cannot follow"},
		{1, []machine.Record{twopc.EndRecord{Txn: txn1}}, "storage of a participant: a record of type twopc.EndRecord"},
	} {
		storage := protocol.Empty(c.id)
		var err error
		for i, r := range c.records {
			require.NoError(t, err, "record %d is the first that is wrong", i)
			err = storage.Add(r)
		}
		require.ErrorContains(t, err, c.want)
	}
}

func TestStorageIsTheFoldOfItsRecords(t *testing.T) {
	s := protocol.Empty(p1).(*twopc.ParticipantStorage)
	empty := s.AppendTo(nil)
	for _, r := range []machine.Record{
		twopc.PreparedRecord{Txn: txn1, Peers: bothOf, Work: "w"}, twopc.CommittedRecord{Txn: txn1},
	} {
		require.NoError(t, s.Add(r))
	}
	require.Equal(t, []twopc.Branch{{Txn: txn1, State: twopc.BranchCommitted, Work: "w"}}, s.Branches())
	copied := s.Clone()
	require.NoError(t, copied.Add(twopc.ForgottenRecord{Txn: txn1}))
	require.Equal(t, empty, copied.AppendTo(nil))
	require.Equal(t, twopc.BranchCommitted, s.State(txn1), "a clone shares nothing")

	_, out := recovered(p1, twopc.PreparedRecord{Txn: txn1, Peers: bothOf, Work: "w"}, twopc.CommittedRecord{Txn: txn1})
	require.Equal(t, []machine.Apply{{Command: twopc.CommitBranch{Txn: txn1, Work: "w"}}}, out.Applies)
}

func TestErrorsTellNotAppliedFromUnknown(t *testing.T) {
	aborted := twopc.Ended{Txn: txn1, Outcome: twopc.Aborted}.Err()
	require.ErrorIs(t, aborted, twopc.ErrAborted)
	require.ErrorIs(t, aborted, twopc.ErrNotApplied)
	require.NotErrorIs(t, aborted, twopc.ErrUnknown)
	require.NotErrorIs(t, aborted, twopc.ErrRefused)
	require.NoError(t, twopc.Ended{Txn: txn1, Outcome: twopc.Committed}.Err())

	for _, unknown := range []error{twopc.Unknown(txn1), twopc.Ended{Txn: txn1, Outcome: twopc.OutcomeUnknown}.Err()} {
		require.ErrorIs(t, unknown, twopc.ErrUnknown)
		require.NotErrorIs(t, unknown, twopc.ErrNotApplied)
		require.NotErrorIs(t, unknown, twopc.ErrAborted)
		require.ErrorContains(t, unknown, "0/1.1")
	}
}

func TestCheckSaysWhyARequestIsRefused(t *testing.T) {
	c := preparing(t)
	p := enlisted(t, false)
	foreign := twopc.Txn{Coordinator: 5, Epoch: 1, Number: 1}
	checkers := map[string]interface{ Check(op machine.Op) error }{"coordinator": c, "participant": p}
	for _, x := range []struct {
		at   string
		op   machine.Op
		want string
		kind error
	}{
		{"coordinator", twopc.Commit{Txn: txn1, Participants: bothOf}, "already requested", twopc.ErrUnknown},
		{"coordinator", twopc.Commit{Txn: txn1}, "no participants are listed", twopc.ErrUnknown},
		{"coordinator", twopc.Commit{Txn: txn1, Participants: twopc.NodeSet{2, 1}}, "not in order", twopc.ErrUnknown},
		{"coordinator", twopc.Commit{Txn: txn1, Participants: twopc.NodeSet{1, 1}}, "have duplicates", twopc.ErrUnknown},
		{"coordinator", twopc.Commit{Txn: txn1, Participants: twopc.NodeSet{1, 8}}, "participants of the cluster, [1 2 3]", twopc.ErrUnknown},
		{"coordinator", twopc.Commit{Txn: foreign, Participants: bothOf}, "another coordinator", twopc.ErrUnknown},
		{"coordinator", twopc.Abort{Txn: foreign}, "does not know", twopc.ErrUnknown},
		{"coordinator", twopc.Enlist{Txn: txn1}, "a coordinator accepts only", twopc.ErrNotApplied},
		{"participant", twopc.Enlist{Txn: txn1}, "already exists and is enlisted", twopc.ErrNotApplied},
		{"participant", twopc.Abort{Txn: foreign}, "this one is absent", twopc.ErrUnknown},
		{"participant", twopc.Forget{Txn: txn1}, "this one is enlisted", twopc.ErrNotApplied},
		{"participant", twopc.Begin{}, "a participant accepts only", twopc.ErrNotApplied},
	} {
		err := checkers[x.at].Check(x.op)
		require.ErrorIs(t, err, twopc.ErrRefused)
		requireKind(t, x.kind, err)
		require.ErrorContains(t, err, x.want)
		require.True(t, step(checkers[x.at].(machine.Machine), machine.Request{ID: 1, Op: x.op}).Empty(), "%v", x.op)
	}
	step(c, receive(p1, twopc.Vote{Txn: txn1, Choice: twopc.Yes}))
	step(c, receive(p2, twopc.Vote{Txn: txn1, Choice: twopc.Yes}))
	require.ErrorContains(t, c.Check(twopc.Abort{Txn: txn1}), "too late")
	requireKind(t, twopc.ErrUnknown, c.Check(twopc.Abort{Txn: txn1}))
}

// requireKind requires that an error is of the kind want, and not of the other
// two.
func requireKind(t *testing.T, want, err error) {
	t.Helper()
	for _, kind := range []error{twopc.ErrNotApplied, twopc.ErrCommitted, twopc.ErrUnknown} {
		require.Equal(t, errors.Is(kind, want), errors.Is(err, kind), "%v: %v", kind, err)
	}
}

// TestRefusalsDoNotInviteToRunTwice: a client runs a transaction again when it
// gets an ErrNotApplied.
func TestRefusalsDoNotInviteToRunTwice(t *testing.T) {
	absent, _ := recovered(coordinatorID, twopc.EpochRecord{Epoch: 1})
	decided, _ := recovered(coordinatorID, twopc.EpochRecord{Epoch: 1}, twopc.CommitRecord{Txn: txn1, Yes: bothOf})
	aborted := readyCoordinator(t)
	step(aborted, machine.Fire{Timer: twopc.VoteTimer{Txn: txn1}})
	forgotten := preparing(t)
	for _, p := range bothOf {
		step(forgotten, receive(p, twopc.Vote{Txn: txn1, Choice: twopc.ReadOnly}))
	}
	nobody := twopc.Commit{Txn: txn1}
	for _, c := range []struct {
		machine machine.Machine
		want    error
	}{
		{absent, twopc.ErrUnknown}, {decided, twopc.ErrCommitted}, {aborted, twopc.ErrNotApplied}, {forgotten, twopc.ErrCommitted},
	} {
		requireKind(t, c.want, c.machine.(*twopc.Coordinator).Check(twopc.Abort{Txn: txn1}))
		requireKind(t, c.want, c.machine.(*twopc.Coordinator).Check(nobody))
	}
	requireKind(t, twopc.ErrNotApplied, readyCoordinator(t).Check(nobody))

	for state, want := range map[twopc.BranchState]error{
		twopc.BranchEnlisted: twopc.ErrNotApplied, twopc.BranchAborted: twopc.ErrNotApplied,
		twopc.BranchPreparing: twopc.ErrUnknown, twopc.BranchPrepared: twopc.ErrUnknown,
		twopc.BranchCommitting: twopc.ErrCommitted, twopc.BranchCommitted: twopc.ErrCommitted,
	} {
		requireKind(t, want, inState(t, state).Check(twopc.Enlist{Txn: txn1}))
	}
}

// TestOutcomesAreRememberedForAWhile: the outcomes of very old transactions are
// unknown again, and are not confused with those of newer ones.
func TestOutcomesAreRememberedForAWhile(t *testing.T) {
	c := readyCoordinator(t)
	at := func(number uint64) twopc.Txn { return twopc.Txn{Coordinator: coordinatorID, Epoch: 1, Number: number} }
	const last = 1 << 17
	for number := uint64(1); number <= last; number++ {
		step(c, machine.Fire{Timer: twopc.VoteTimer{Txn: at(number)}})
		if number%(last/8) == 1 {
			require.Equal(t, twopc.Aborted, c.Outcome(at(number)))
		}
		step(c, machine.Request{ID: 7, Op: twopc.Begin{}})
	}
	require.Equal(t, twopc.OutcomeUnknown, c.Outcome(at(last+1)), "it is open")
	require.Equal(t, twopc.OutcomeUnknown, c.Outcome(at(last+2)), "it has not begun")
	require.Equal(t, twopc.Aborted, c.Outcome(at(last)))
	require.Equal(t, twopc.Aborted, c.Outcome(at(last-1<<15+2)))
	require.Equal(t, twopc.OutcomeUnknown, c.Outcome(at(last-1<<16)))
	require.Equal(t, twopc.OutcomeUnknown, c.Outcome(at(1)))
	require.Less(t, len(c.AppendTo(nil)), 1<<16+100)
}
