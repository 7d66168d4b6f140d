//go:build extended

package assumed

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/tap"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// testHost reports what a flawed host does with a real machine.
type testHost struct {
	tap.Group
	machine machine.Machine
}

// startAt starts a machine whose storage has these records.
func (tr *trial) startAt(p Place, protocol machine.Protocol, records ...machine.Record) testHost {
	storage := protocol.Empty(p.Identity.Node)
	for _, r := range records {
		require.NoError(tr, storage.Add(r))
	}
	m := protocol.Recover(p.Identity.Node, storage, new(machine.Output))
	h := testHost{tr.run.Group(p), m}
	h.Recovered(protocol, storage, m, new(machine.Output))
	return h
}

// offer reports an input, which the machine does not get.
func (h testHost) offer(in machine.Input) { h.Stepping(in, h.machine, new(machine.Output)) }

// emit reports an output, which the machine has not made.
func (h testHost) emit(out machine.Output) { h.Stepped(machine.Flush{}, h.machine, &out) }

// store reports a first batch, and that it is durable.
func (h testHost) store(records ...machine.Record) {
	h.emit(machine.Output{Seq: 1, Records: records})
	h.Persisted(1)
}

// onNewDisk returns the place of node 1 after a fault has given it another disk.
func onNewDisk() Place {
	p := placeOf(1)
	p.Disk = "second"
	return p
}

// hostedMachine is a machine whose proof assumes the contract of package machine.
type hostedMachine struct {
	protocol func(tr *trial, firstNodes ...machine.NodeID) machine.Protocol
	// record can be the first one.
	record machine.Record
}

var (
	raftMachine     = hostedMachine{raftOf, raft.HardState{Term: 1}}
	registerMachine = hostedMachine{registerOf, paxos.JoinRecord{New: true}}
)

func raftOf(tr *trial, voters ...machine.NodeID) machine.Protocol {
	return raftWith(tr, raft.Config{Voters: voters})
}

func raftWith(tr *trial, c raft.Config) machine.Protocol {
	p, err := raft.New(c)
	require.NoError(tr, err)
	return p
}

func registerOf(tr *trial, nodes ...machine.NodeID) machine.Protocol {
	first, err := quorum.Majority(nodes...)
	require.NoError(tr, err)
	p, err := register.New(first, time.Second)
	require.NoError(tr, err)
	return p
}

// start starts node 1 of three.
func (m hostedMachine) start(tr *trial) testHost {
	return tr.startAt(placeOf(1), m.protocol(tr, 1, 2, 3))
}

func hostFlaws(m hostedMachine) []flaw {
	// The checks only hash these, so they serve for any machine.
	message, result := raft.Heartbeat{Term: 1}, raft.Unknown{}
	return []flaw{
		{EmptyOutputs, violates, "an output is not reset", func(tr *trial) {
			h := m.start(tr)
			h.Stepping(machine.Flush{}, h.machine, &machine.Output{Action: "Earlier"})
		}},
		{OrderedAcks, violates, "a batch is acknowledged early", func(tr *trial) {
			m.start(tr).offer(machine.Persisted{Seq: 1})
		}},
		{OrderedAcks, violates, "an acknowledgment is skipped", func(tr *trial) {
			h := m.start(tr)
			h.Persisted(2)
			h.offer(machine.Persisted{Seq: 2})
		}},
		{HeldOutputs, violates, "a message leaves early", func(tr *trial) {
			h := m.start(tr)
			h.emit(machine.Output{Sends: []machine.Send{{To: 2, Message: message, After: 1}}})
			h.Sends(2, message)
		}},
		{HeldOutputs, violates, "a reply goes to another request", func(tr *trial) {
			h := m.start(tr)
			h.emit(machine.Output{Replies: []machine.Reply{{ID: 1, Result: result}}})
			h.Replies(2, result)
		}},
		{TrueMessages, violates, "a message reaches another node", func(tr *trial) {
			sender := tr.startAt(placeOf(2), m.protocol(tr, 1, 2, 3))
			sender.emit(machine.Output{Sends: []machine.Send{{To: 3, Message: message}}})
			sender.Sends(3, message)
			m.start(tr).offer(machine.Receive{From: 2, Message: message})
		}},
		{TrueRecovery, violates, "a restart loses a durable record", func(tr *trial) {
			m.start(tr).store(m.record)
			m.start(tr)
		}},
		{FewBatches, violates, "too many batches", func(tr *trial) {
			m.start(tr).emit(machine.Output{Seq: 1 << 63})
		}},
		{SameFirstNodes, violates, "the first nodes differ", func(tr *trial) {
			m.start(tr)
			tr.startAt(placeOf(2), m.protocol(tr, 1, 2))
		}},
	}
}

// logFlaws are those of any replicated log.
func logFlaws(m hostedMachine) []flaw {
	return []flaw{
		{OrderedCommands, violates, "a command overtakes another", func(tr *trial) {
			first, second := raft.ApplyEntries{First: 1}, raft.ApplyEntries{First: 2} // the check only hashes them
			h := m.start(tr)
			h.emit(machine.Output{Applies: []machine.Apply{{Command: first}, {Command: second}}})
			h.Applies(second)
		}},
		{EmptyStart, violates, "a new node has records", func(tr *trial) {
			tr.startAt(placeOf(1), m.protocol(tr, 1, 2, 3), m.record)
		}},
		{NoLostDisk, leaves, "a node returns with an empty disk", func(tr *trial) {
			m.start(tr).store(m.record)
			tr.startAt(onNewDisk(), m.protocol(tr, 1, 2, 3))
		}},
		{NoRepair, leaves, "a repair", func(tr *trial) {
			p := placeOf(1)
			p.Identity.Repaired = true
			tr.startAt(p, m.protocol(tr, 1, 2, 3))
		}},
		{NoRestore, leaves, "a restore", func(tr *trial) {
			p := placeOf(1)
			p.Identity.Restored = true
			tr.startAt(p, m.protocol(tr, 1), m.record)
		}},
		{NoSurvive, leaves, "a recovery", func(tr *trial) {
			p := placeOf(1)
			p.Identity.Restored = true
			p.Identity.Origin = "recovery-1-abc"
			tr.startAt(p, m.protocol(tr, 1), m.record)
		}},
	}
}

var raftFlaws = []flaw{
	{SmallCounters, violates, "a large term", func(tr *trial) {
		h := raftMachine.start(tr)
		h.machine.Step(machine.Receive{From: 2, Message: raft.Heartbeat{Term: 1 << 62}}, new(machine.Output))
		h.emit(machine.Output{})
	}},
	{NewReadIDs, violates, "the ID of a read returns after a restart", func(tr *trial) {
		raftMachine.start(tr).offer(machine.Request{ID: 7, Op: raft.Read{}})
		raftMachine.start(tr).offer(machine.Request{ID: 7, Op: raft.Read{}})
	}},
	{NewProposalIDs, violates, "a batch has the ID of a waiting proposal", func(tr *trial) {
		h := tr.startAt(placeOf(1), raftOf(tr, 1))
		election := []machine.Input{machine.Fire{Timer: raft.ElectionTimer}, machine.Flush{}, machine.Persisted{Seq: 1}}
		for _, in := range append(election, machine.Request{ID: 7, Op: raft.Propose{Data: "a"}}) {
			h.machine.Step(in, new(machine.Output))
		}
		h.offer(machine.Request{ID: 6, Op: raft.ProposeAll{Data: []string{"b", "c"}}})
	}},
	{NoIDWrapping, violates, "the IDs of a batch wrap around", func(tr *trial) {
		raftMachine.start(tr).offer(machine.Request{ID: math.MaxUint64, Op: raft.ProposeAll{Data: []string{"a", "b"}}})
	}},
	{NoLostDisk, leaves, "a node joins under a used ID", func(tr *trial) {
		raftMachine.start(tr).store(raftMachine.record)
		tr.startAt(onNewDisk(), raftWith(tr, raft.Config{Join: 9}))
	}},
	{NoLeases, leaves, "leases", func(tr *trial) {
		leased, err := raft.NewLeased(raft.Config{Voters: []machine.NodeID{1}, CheckQuorum: true}, 500*time.Millisecond, 50*time.Millisecond)
		require.NoError(tr, err)
		tr.startAt(placeOf(1), leased)
	}},
	{NoWitnesses, leaves, "a first member is a witness", func(tr *trial) {
		tr.startAt(placeOf(1), raftWith(tr, raft.Config{Voters: []machine.NodeID{1, 2}, Witnesses: []machine.NodeID{3}}))
	}},
	{NoWitnesses, leaves, "a client asks for a witness", func(tr *trial) {
		change := raft.ChangeMembers{Members: []replog.Member{{ID: 4, Kind: replog.Witness}}}
		raftMachine.start(tr).offer(machine.Request{ID: 1, Op: change})
	}},
	{TrueEncoding, violates, "members that cannot be decoded", func(tr *trial) {
		entries := []raft.Entry{{Term: 1, Kind: raft.Members, Data: "?"}}
		raftMachine.start(tr).emit(machine.Output{Seq: 1, Records: []machine.Record{raft.Append{Entries: entries}}})
	}},
}

var registerFlaws = []flaw{
	{OneJoin, violates, "a node joins as new after it has lost a promise", func(tr *trial) {
		killed := false
		first := placeOf(1)
		first.Killed = func() bool { return killed }
		h := tr.startAt(first, registerOf(tr, 1, 2, 3))
		h.store(registerMachine.record, paxos.PromiseRecord{Ballot: paxos.Ballot{Round: 1, Proposer: 2}})
		killed = true
		tr.startAt(onNewDisk(), registerOf(tr, 1, 2, 3)).offer(machine.Request{ID: 1, Op: paxos.Join{New: true}})
	}},
	{SameFirstNodes, leaves, "a twin cluster has other first nodes", func(tr *trial) {
		registerMachine.start(tr)
		tr.startAt(onNewDisk(), registerOf(tr, 1, 2, 4))
	}},
	{OneJoin, leaves, "a node of a twin cluster joins", func(tr *trial) {
		h := registerMachine.start(tr)
		h.store(registerMachine.record, paxos.PromiseRecord{Ballot: paxos.Ballot{Round: 1, Proposer: 2}})
		tr.startAt(onNewDisk(), registerOf(tr, 1, 2, 3)).offer(machine.Request{ID: 1, Op: paxos.Join{New: true}})
	}},
	{TrueRecovery, leaves, "an old copy of a disk", func(tr *trial) {
		h := registerMachine.start(tr)
		h.store(registerMachine.record, paxos.PromiseRecord{Ballot: paxos.Ballot{Round: 1, Proposer: 2}})
		tr.startAt(onNewDisk(), registerOf(tr, 1, 2, 3), registerMachine.record)
	}},
	{SmallCounters, violates, "too many rounds", func(tr *trial) {
		promise := paxos.PromiseRecord{Ballot: paxos.Ballot{Round: maxRounds + 1, Proposer: 2}}
		tr.startAt(placeOf(1), registerOf(tr, 1, 2, 3), registerMachine.record, promise).emit(machine.Output{})
	}},
}

// merger is a machine that merges these states for each message.
type merger struct {
	machine.Machine
	states []tap.Counter
}

func (m merger) Merges(machine.Message) []tap.Counter { return m.states }

func (tr *trial) merge(states ...tap.Counter) {
	p := raftOf(tr, 1) // only its storage is used
	h := testHost{tr.run.Group(placeOf(1)), merger{states: states}}
	h.Recovered(p, p.Empty(1), h.machine, new(machine.Output))
	h.offer(machine.Receive{From: 2})
}

func cellOf(epoch, version uint64, amount int64) tap.Cell {
	return tap.Cell{Slot: [4]uint64{epoch}, Version: version, Amount: amount}
}

var counterFlaws = []flaw{
	{ValidCells, violates, "unsorted cells", func(tr *trial) {
		tr.merge(tap.Counter{Cells: []tap.Cell{cellOf(2, 1, 5), cellOf(1, 1, 5)}})
	}},
	{ValidCells, violates, "a folded cell", func(tr *trial) {
		tr.merge(tap.Counter{Folded: 2, Cells: []tap.Cell{cellOf(1, 1, 5)}})
	}},
	{ValidCells, violates, "a cell without a version", func(tr *trial) {
		tr.merge(tap.Counter{Cells: []tap.Cell{cellOf(1, 0, 5)}})
	}},
	{OneAmount, violates, "a version with two amounts", func(tr *trial) {
		tr.merge(tap.Counter{Cells: []tap.Cell{cellOf(1, 1, 5)}}, tap.Counter{Cells: []tap.Cell{cellOf(1, 1, 6)}})
	}},
}

func TestANodeThatJoinsUnderANewIDIsInsideTheProof(t *testing.T) {
	tr := newTrial(t)
	raftMachine.start(tr).store(raftMachine.record)
	p := onNewDisk()
	p.Identity.Node = 4
	tr.startAt(p, raftWith(tr, raft.Config{Join: 9}))
	require.Empty(t, tr.reports)
}
