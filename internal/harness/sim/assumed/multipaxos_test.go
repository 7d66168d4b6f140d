//go:build extended

package assumed

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

var multiPaxosMachine = hostedMachine{multiPaxosOf, multipaxos.Promised{Ballot: paxos.Ballot{Round: 1, Proposer: 2}}}

func multiPaxosConfig(tr *trial, nodes ...machine.NodeID) multipaxos.Config {
	first, err := quorum.Majority(nodes...)
	require.NoError(tr, err)
	return multipaxos.Config{Nodes: first}
}

func multiPaxosOf(tr *trial, nodes ...machine.NodeID) machine.Protocol {
	p, err := multipaxos.New(multiPaxosConfig(tr, nodes...))
	require.NoError(tr, err)
	return p
}

var multiPaxosFlaws = []flaw{
	{SmallCounters, violates, "a large slot", func(tr *trial) {
		snapshot := multipaxos.Install{Snapshot: machine.Blob{Index: 1 << 62}}
		multiPaxosMachine.start(tr).store(multiPaxosMachine.record, snapshot)
		tr.startAt(placeOf(1), multiPaxosOf(tr, 1, 2, 3), multiPaxosMachine.record, snapshot).emit(machine.Output{})
	}},
	{NewProposalIDs, violates, "a batch has the ID of a waiting proposal", func(tr *trial) {
		h := tr.startAt(placeOf(1), multiPaxosOf(tr, 1))
		election := []machine.Input{machine.Fire{Timer: multipaxos.ElectionTimer}, machine.Persisted{Seq: 1}}
		for _, in := range append(election, machine.Request{ID: 7, Op: multipaxos.Propose{Data: "a"}}) {
			h.machine.Step(in, new(machine.Output))
		}
		h.offer(machine.Request{ID: 6, Op: multipaxos.ProposeAll{Data: []string{"b", "c"}}})
	}},
	{NoIDWrapping, violates, "the IDs of a batch wrap around", func(tr *trial) {
		multiPaxosMachine.start(tr).offer(machine.Request{ID: math.MaxUint64, Op: multipaxos.ProposeAll{Data: []string{"a", "b"}}})
	}},
	{NoLeases, leaves, "leases", func(tr *trial) {
		leased, err := multipaxos.NewLeased(multiPaxosConfig(tr, 1), 500*time.Millisecond, 50*time.Millisecond)
		require.NoError(tr, err)
		tr.startAt(placeOf(1), leased)
	}},
	{NoJoin, leaves, "a node joins", func(tr *trial) {
		joining, err := multipaxos.New(multipaxos.Config{Join: 9})
		require.NoError(tr, err)
		tr.startAt(placeOf(4), joining)
	}},
	{NoChange, leaves, "a client changes the members", func(tr *trial) {
		multiPaxosMachine.start(tr).offer(machine.Request{ID: 1, Op: multipaxos.Change{}})
	}},
}

func TestTheExpressPartOfAHeartbeatCountsAsSent(t *testing.T) {
	tr := newTrial(t)
	heartbeat := multipaxos.Heartbeat{Ballot: paxos.Ballot{Round: 1, Proposer: 2}, Ask: true}
	sender := tr.startAt(placeOf(2), multiPaxosOf(tr, 1, 2, 3))
	sender.emit(machine.Output{Sends: []machine.Send{{To: 1, Message: heartbeat}}})
	sender.Sends(1, heartbeat)

	ahead, _ := heartbeat.Express()
	require.NotEqual(t, heartbeat, ahead)
	multiPaxosMachine.start(tr).offer(machine.Receive{From: 2, Message: ahead})
	require.Empty(t, tr.reports)
}
