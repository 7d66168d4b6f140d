package fuzz

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/fuzztest"
	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
	"github.com/tenet-go/tenet/twopc/paxoscommit/paxoscommittest"
)

// FuzzPaxosCommitSchedules takes any bytes as a schedule of Paxos Commit: three
// nodes with all roles, two coordinators, any number of ballots, crashes, and an
// unreliable network. Each step is checked against the properties of
// paxoscommittest.
func FuzzPaxosCommitSchedules(f *testing.F) {
	system, err := paxoscommittest.System(paxoscommittest.Workload(2, 3, 3))
	require.NoError(f, err)
	fuzztest.Fuzz(f, system, fuzztest.Options{})
}

// FuzzDecodePaxosCommit takes the bytes of a message or record of Paxos Commit.
// Accepted bytes must be the same as the encoding of what they decode to, and
// neither a node nor its storage may panic at them.
func FuzzDecodePaxosCommit(f *testing.F) {
	t, later := twopc.Txn{Coordinator: 1, Epoch: 1, Number: 1}, twopc.Txn{Coordinator: 1, Epoch: 2, Number: 300}
	nodes, ballot := twopc.NewNodeSet(1, 2), paxos.Ballot{Round: 1, Proposer: 1}
	values := paxoscommit.Values{Voters: nodes, Yes: nodes[:1]}
	for _, seed := range []machine.Data{
		paxoscommit.Prepare{Txn: t, Voters: nodes}, paxoscommit.Vote{Txn: t, Voters: nodes}, paxoscommit.Claim{Txn: t, Ballot: ballot},
		paxoscommit.Proposal{Txn: t, Ballot: ballot, Values: values}, paxoscommit.Report{Txn: t, Promised: ballot, Values: values},
		paxoscommit.Gone{Txn: t}, paxoscommit.Inquiry{}, paxoscommit.Horizon{Next: later, Open: []twopc.Txn{t}},
		twopc.Decision{Txn: t, Outcome: twopc.Committed}, twopc.Ack{Txn: t},
		paxoscommit.EpochRecord{Epoch: 1}, paxoscommit.RoundRecord{Round: 1}, paxoscommit.VotersRecord{Txn: t, Voters: nodes},
		paxoscommit.EndRecord{Txn: t}, twopc.PreparedRecord{Txn: t, Peers: nodes, Work: "work"},
	} {
		f.Add(seed.AppendTo(nil))
	}
	protocol, err := paxoscommit.New(paxoscommit.Config{Nodes: nodes})
	require.NoError(f, err)
	f.Fuzz(func(test *testing.T, b []byte) {
		if r, err := (paxoscommit.Codec{}).DecodeRecord(b); err != nil {
			require.ErrorIs(test, err, wire.ErrMalformed)
		} else {
			require.Equal(test, b, r.AppendTo(nil), "%v", r)
			if storage := protocol.Empty(1); storage.Add(r) == nil {
				protocol.Recover(1, storage, &machine.Output{})
			}
		}
		m, err := paxoscommit.Codec{}.DecodeMessage(b)
		if err != nil {
			require.ErrorIs(test, err, wire.ErrMalformed)
			return
		}
		require.Equal(test, b, m.AppendTo(nil), "%v", m)
		storage := protocol.Empty(1)
		node := protocol.Recover(1, storage, &machine.Output{})
		for _, in := range []machine.Input{
			machine.Request{ID: 1, Op: twopc.Begin{}}, machine.Request{ID: 2, Op: twopc.Enlist{Txn: t}},
			machine.Request{ID: 3, Op: twopc.Commit{Txn: t, Participants: nodes}}, machine.Receive{From: 2, Message: m},
		} {
			var out machine.Output
			node.Step(in, &out)
			for _, r := range out.Records {
				require.NoError(test, storage.Add(r))
			}
		}
	})
}
