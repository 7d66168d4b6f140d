//go:build extended

package assumed

import (
	"errors"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/lock"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/twopc"
)

// note gives events to the listener of a new process.
func (tr *trial) note(events ...any) {
	l := tr.run.Listener(placeOf(1))
	for _, e := range events {
		l.Note(e)
	}
}

func applying(index uint64, data string) tap.Applying {
	return tap.Applying{Entries: []tap.Entry{{Index: index, Data: data}}}
}

// replicaAfter returns a replica that has applied one entry.
func (tr *trial) replicaAfter(e rsm.Entry) *rsm.Replica {
	r, err := rsm.NewReplica(lock.NewTable(), rsm.Limits{Sessions: 2, Outstanding: 1, Idle: 100})
	require.NoError(tr, err)
	r.Apply(1, string(e.AppendTo(nil)))
	return r
}

var sessionFlaws = []flaw{
	{OrderedEntries, violates, "a gap", func(tr *trial) { tr.note(applying(2, "a")) }},
	{OneLog, violates, "two entries at one index", func(tr *trial) {
		tr.note(applying(1, "a"))
		tr.note(applying(1, "b"))
	}},
	{OneLog, leaves, "a twin of the cluster has other entries", func(tr *trial) {
		tr.note(applying(1, "a"))
		tr.run.Listener(onNewDisk()).Note(applying(1, "b"))
	}},
	{SmallCounters, violates, "a large index", func(tr *trial) {
		l := tr.run.Listener(placeOf(1)).(*listener)
		l.replica.applied = 1 << 62
		l.Note(applying(1<<62+1, "a"))
	}},
	{StopsAtError, violates, "an entry after an error", func(tr *trial) {
		tr.note(applying(1, "a"), tap.Applied{Err: errors.New("the database fails")}, applying(2, "b"))
	}},
	{NoNestedCalls, violates, "a batch inside a batch", func(tr *trial) { tr.note(applying(1, "a"), applying(2, "b")) }},
	{RestoresReset, violates, "an entry after Reset", func(tr *trial) { tr.note(tap.Reset{}, applying(1, "a")) }},
	{TrueRestore, violates, "a snapshot changes a session", func(tr *trial) {
		saved, restored := tr.replicaAfter(rsm.Register{Now: 1}), tr.replicaAfter(rsm.Register{Now: 2})
		tr.note(tap.Snapshotting{Replica: saved}, tap.Restored{Replica: restored})
	}},
	{TrueRestore, violates, "a snapshot without sessions, at a node that was not restored", func(tr *trial) {
		tr.note(tap.Restored{Replica: tr.replicaAfter(rsm.RequireVersion{})})
	}},
	{TrueResume, violates, "a database has what was never committed", func(tr *trial) {
		tr.note(tap.Resumed{Replica: tr.replicaAfter(rsm.Register{Now: 1})})
	}},
}

// tableAt is a lock table that shows another tick.
type tableAt struct {
	*lock.Table
	tick uint64
}

func (t tableAt) State() lock.State { return lock.State{Tick: t.tick} }

var lockFlaws = []flaw{
	{SmallCounters, violates, "a large tick", func(tr *trial) {
		tr.note(tap.Started{App: tableAt{lock.NewTable(), 1 << 63}}, applying(1, "a"), tap.Applied{})
	}},
	{TrueRestore, violates, "a snapshot changes the tick", func(tr *trial) {
		r := tr.replicaAfter(rsm.Register{Now: 1})
		tr.note(tap.Started{App: tableAt{lock.NewTable(), 5}}, tap.Snapshotting{Replica: r})
		tr.note(tap.Started{App: tableAt{lock.NewTable(), 4}}, tap.Restored{Replica: r})
	}},
}

// machineOf returns node 1, which is the coordinator, or the participant 2 or 3.
func (tr *trial) machineOf(id machine.NodeID, records ...machine.Record) machine.Machine {
	return tr.recoverTwopc(twopc.Config{Coordinators: []machine.NodeID{1}, Participants: []machine.NodeID{2, 3}}, id, records...)
}

func (tr *trial) recoverTwopc(c twopc.Config, id machine.NodeID, records ...machine.Record) machine.Machine {
	p, err := twopc.New(c)
	require.NoError(tr, err)
	storage := p.Empty(id)
	for _, r := range records {
		require.NoError(tr, storage.Add(r))
	}
	return p.Recover(id, storage, new(machine.Output))
}

// coordinatorWithTxn returns a coordinator at which firstTxn has begun.
func (tr *trial) coordinatorWithTxn() machine.Machine {
	c := tr.machineOf(1)
	c.Step(machine.Persisted{Seq: 1}, new(machine.Output))
	c.Step(machine.Request{ID: 1, Op: twopc.Begin{}}, new(machine.Output))
	return c
}

var firstTxn = twopc.Txn{Coordinator: 1, Epoch: 1, Number: 1}

func stepping(m machine.Machine, in machine.Input) tap.Stepping {
	return tap.Stepping{Machine: m, Input: in, Output: new(machine.Output)}
}

func requesting(m machine.Machine, op machine.Op) tap.Stepping {
	return stepping(m, machine.Request{ID: 2, Op: op})
}

var twopcFlaws = []flaw{
	{EmptyOutputs, leaves, "an output is not reset", func(tr *trial) {
		tr.note(tap.Stepping{Machine: tr.machineOf(1), Input: machine.Flush{}, Output: &machine.Output{Action: "Earlier"}})
	}},
	{TrueMessages, leaves, "a made-up vote", func(tr *trial) {
		tr.note(stepping(tr.machineOf(1), machine.Receive{From: 2, Message: twopc.Vote{Txn: firstTxn}}))
	}},
	{FewBatches, violates, "too many batches", func(tr *trial) {
		tr.note(tap.Stepped{Machine: tr.machineOf(1), Output: &machine.Output{Seq: 1 << 63}})
	}},
	{SmallCounters, violates, "a large epoch", func(tr *trial) {
		tr.note(stepping(tr.machineOf(1, twopc.EpochsRecord{Epoch: 1 << 63}), machine.Flush{}))
	}},
	{OneRole, violates, "two roles", func(tr *trial) {
		swapped := tr.recoverTwopc(twopc.Config{Coordinators: []machine.NodeID{2}, Participants: []machine.NodeID{1}}, 1)
		tr.note(stepping(tr.machineOf(1), machine.Flush{}), stepping(swapped, machine.Flush{}))
	}},
	{OneEnlist, leaves, "a branch is enlisted again", func(tr *trial) {
		enlisting := requesting(tr.machineOf(2), twopc.Enlist{Txn: firstTxn})
		tr.note(enlisting, enlisting)
	}},
	{EnlistsFirst, leaves, "a branch is enlisted late", func(tr *trial) {
		tr.note(requesting(tr.coordinatorWithTxn(), twopc.Commit{Txn: firstTxn}), requesting(tr.machineOf(2), twopc.Enlist{Txn: firstTxn}))
	}},
	{CommitsEnlisted, leaves, "a participant is left out", func(tr *trial) {
		commit := twopc.Commit{Txn: firstTxn, Participants: twopc.NewNodeSet(3)}
		tr.note(requesting(tr.machineOf(2), twopc.Enlist{Txn: firstTxn}), requesting(tr.coordinatorWithTxn(), commit))
	}},
	{ForgetsCommitted, violates, "a branch is forgotten early", func(tr *trial) {
		p := tr.machineOf(2, twopc.PreparedRecord{Txn: firstTxn}, twopc.CommittedRecord{Txn: firstTxn})
		tr.note(requesting(p, twopc.Forget{Txn: firstTxn}))
	}},
	{NoAdopt, leaves, "Adopt", func(tr *trial) { tr.note(tap.Adopting{}) }},
	{OwnRecords, leaves, "made-up records", func(tr *trial) {
		tr.note(tap.Recovering{Records: []machine.Record{twopc.EpochsRecord{Epoch: 5}}})
	}},
}
