package paxoscommit_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/wire"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
)

type set = twopc.NodeSet

func txn(coordinator machine.NodeID, number uint64) twopc.Txn {
	return twopc.Txn{Coordinator: coordinator, Epoch: 1, Number: number}
}

func ballot(round uint64, node machine.NodeID) paxos.Ballot {
	return paxos.Ballot{Round: round, Proposer: node}
}

// alone returns a node of a cluster of four, of which 1, 2 and 3 are acceptors.
func alone(t *testing.T, id machine.NodeID) *paxoscommit.Node {
	p, err := paxoscommit.New(paxoscommit.Config{Nodes: ids{1, 2, 3, 4}, Acceptors: ids{1, 2, 3}})
	require.NoError(t, err)
	return p.Recover(id, p.Empty(id), &machine.Output{}).(*paxoscommit.Node)
}

func step(n *paxoscommit.Node, in machine.Input) *machine.Output {
	var out machine.Output
	n.Step(in, &out)
	return &out
}

func ask(n *paxoscommit.Node, op machine.Op) *machine.Output {
	return step(n, machine.Request{ID: 1, Op: op})
}

func hear(n *paxoscommit.Node, from machine.NodeID, m machine.Message) *machine.Output {
	return step(n, machine.Receive{From: from, Message: m})
}

func TestNewListsAllThatIsWrong(t *testing.T) {
	_, err := paxoscommit.New(paxoscommit.Config{Nodes: ids{1, 3, 1}, Acceptors: ids{2, 2}, TransactionTimeout: -1, TakeoverTimeout: 1 << 62})
	for _, want := range []string{"listed twice in [1 3 1]", "acceptors [2] are not all among", "TransactionTimeout is -1ns", "TakeoverTimeout is", "the acceptors: "} {
		require.ErrorContains(t, err, want)
	}
	_, err = paxoscommit.New(paxoscommit.Config{})
	require.ErrorContains(t, err, "there are no nodes")
	_, err = paxoscommit.New(paxoscommit.Config{Nodes: ids{1}, TakeoverTimeout: -1})
	require.ErrorContains(t, err, "TakeoverTimeout is -1ns")
	for _, timeout := range []time.Duration{1, 365 * 24 * time.Hour} {
		_, err = paxoscommit.New(paxoscommit.Config{Nodes: ids{1}, TransactionTimeout: timeout, TakeoverTimeout: timeout})
		require.NoError(t, err)
	}
}

func TestDefaults(t *testing.T) {
	p, err := paxoscommit.New(paxoscommit.Config{Nodes: ids{2, 1}})
	require.NoError(t, err)
	require.Equal(t, set{1, 2}, p.Acceptors())
	require.Panics(t, func() { p.Empty(3) })
	for timer, want := range map[paxoscommit.Timer][2]time.Duration{
		{Kind: paxoscommit.WorkTimer}:              {10 * time.Second, 10 * time.Second},
		{Kind: paxoscommit.HorizonTimer}:           {time.Second / 2, time.Second},
		{Kind: paxoscommit.RetryTimer, Backoff: 2}: {time.Second / 2, 4 * time.Second},
	} {
		least, most := p.Timeout(timer)
		require.Equal(t, want, [2]time.Duration{least, most}, timer)
	}
}

func TestRefusals(t *testing.T) {
	active, voting, committed, aborted := txn(1, 1), txn(1, 2), txn(1, 3), txn(1, 4)
	n := alone(t, 1)
	for range 4 {
		ask(n, twopc.Begin{})
	}
	ask(n, twopc.Commit{Txn: voting, Participants: set{2}})
	ask(n, twopc.Commit{Txn: committed, Participants: set{2}})
	hear(n, 2, twopc.Decision{Txn: committed, Outcome: twopc.Committed})
	require.Equal(t, []machine.Reply{{ID: 1, Result: twopc.Ended{Txn: aborted, Outcome: twopc.Aborted}}}, ask(n, twopc.Abort{Txn: aborted}).Replies)
	for number := range uint64(4) {
		ask(n, twopc.Enlist{Txn: txn(2, number+1)})
	}
	ask(n, twopc.Abort{Txn: txn(2, 2)})
	hear(n, 2, paxoscommit.Prepare{Txn: txn(2, 3), Voters: set{1, 2}})
	hear(n, 2, paxoscommit.Prepare{Txn: txn(2, 4), Voters: set{1, 2}})
	hear(n, 2, twopc.Decision{Txn: txn(2, 4), Outcome: twopc.Committed})

	for _, c := range []struct {
		op   machine.Op
		kind error
		why  string
	}{
		{twopc.Enlist{Txn: txn(9, 1)}, twopc.ErrUnknown, "no node of the cluster [1 2 3 4] has begun"},
		{twopc.Enlist{Txn: txn(2, 0)}, twopc.ErrUnknown, "has begun"},
		{paxoscommit.Resolve{Txn: twopc.Txn{Coordinator: 2, Number: 1}}, twopc.ErrUnknown, "has begun"},
		{twopc.Enlist{Txn: txn(2, 1)}, twopc.ErrUnknown, "already exists and is enlisted"},
		{twopc.Enlist{Txn: txn(2, 2)}, twopc.ErrNotApplied, "already exists and is aborted"},
		{twopc.Abort{Txn: txn(2, 3)}, twopc.ErrUnknown, "the branch is prepared"},
		{twopc.Abort{Txn: txn(2, 4)}, twopc.ErrCommitted, "the branch is committed"},
		{twopc.Forget{Txn: txn(2, 3)}, twopc.ErrUnknown, "this one is prepared"},
		{twopc.Commit{Txn: txn(3, 1), Participants: set{2}}, twopc.ErrUnknown, "belongs to another node"},
		{twopc.Commit{Txn: active}, twopc.ErrNotApplied, "no participants"},
		{twopc.Commit{Txn: active, Participants: set{3, 2}}, twopc.ErrNotApplied, "not in order"},
		{twopc.Commit{Txn: active, Participants: set{9}}, twopc.ErrNotApplied, "not all of these nodes"},
		{twopc.Commit{Txn: voting, Participants: set{2}}, twopc.ErrUnknown, "another request is waiting"},
		{paxoscommit.Resolve{Txn: active}, twopc.ErrNotApplied, "has not been requested"},
		{paxoscommit.Resolve{Txn: txn(1, 5)}, twopc.ErrNotApplied, "has not begun"},
		{twopc.Abort{Txn: voting}, twopc.ErrUnknown, "the transaction is voting"},
		{twopc.Abort{Txn: committed}, twopc.ErrCommitted, "the transaction is committed"},
		{twopc.Abort{Txn: aborted}, twopc.ErrNotApplied, "the transaction is absent"},
		{paxos.Joined{}, twopc.ErrNotApplied, "expected Begin"},
	} {
		err := n.Check(c.op)
		require.ErrorIs(t, err, twopc.ErrRefused, c.op)
		require.ErrorContains(t, err, "paxoscommit: "+c.op.String()+": ")
		require.ErrorContains(t, err, c.why)
		for _, kind := range []error{twopc.ErrNotApplied, twopc.ErrCommitted, twopc.ErrUnknown} {
			require.Equal(t, errors.Is(kind, c.kind), errors.Is(err, kind), "%v is %v", err, kind)
		}
		require.True(t, ask(n, c.op).Empty(), c.op)
	}
}

// The Prepare for an enlisted branch may be on its way, also to the coordinator's own.
func TestARefusalDoesNotDenyACommitThatIsUnderWay(t *testing.T) {
	n := alone(t, 1)
	ask(n, twopc.Begin{})
	ask(n, twopc.Enlist{Txn: first})
	commit := twopc.Commit{Txn: first, Participants: set{1}}
	require.False(t, ask(n, commit).Empty())
	require.ErrorIs(t, n.Check(commit), twopc.ErrUnknown)
}

// Inputs that no node of the cluster causes are refused.
func TestStrangeInputs(t *testing.T) {
	n := alone(t, 1)
	vote := paxoscommit.Vote{Txn: txn(2, 1), Voters: set{2, 3}}
	require.False(t, hear(n, 2, vote).Empty())
	ask(n, paxoscommit.Resolve{Txn: txn(3, 1)})
	before := n.AppendTo(nil)
	for _, in := range []machine.Input{
		machine.Receive{From: 9, Message: paxoscommit.Inquiry{}},
		machine.Receive{From: 2, Message: paxoscommit.Claim{Txn: txn(9, 1), Ballot: ballot(1, 2)}},
		machine.Receive{From: 2, Message: paxoscommit.Claim{Txn: vote.Txn}},
		machine.Receive{From: 2, Message: paxoscommit.Proposal{Txn: vote.Txn, Ballot: ballot(0, 2)}},
		machine.Receive{From: 4, Message: vote},
		machine.Receive{From: 3, Message: paxoscommit.Vote{Txn: vote.Txn, Voters: set{3}}},
		machine.Receive{From: 4, Message: paxoscommit.Report{Txn: txn(3, 1), Promised: ballot(1, 1)}},
		machine.Receive{From: 2, Message: twopc.Decision{Txn: txn(3, 1), Outcome: twopc.OutcomeUnknown}},
		machine.Receive{From: 2, Message: twopc.Inquiry{Txn: vote.Txn}},
		machine.Fire{Timer: twopc.VoteTimer{}},
		machine.Fire{Timer: paxoscommit.Timer{}},
		machine.Fire{Timer: paxoscommit.Timer{Kind: 4}},
		machine.Fire{Timer: paxoscommit.Timer{Kind: paxoscommit.WorkTimer, Txn: vote.Txn}},
	} {
		require.True(t, step(n, in).Empty(), in)
		require.Equal(t, before, n.AppendTo(nil), in)
	}
	require.True(t, hear(alone(t, 4), 2, vote).Empty(), "node 4 is no acceptor")
}

func TestAnAcknowledgementCountsOnce(t *testing.T) {
	n := alone(t, 1)
	ask(n, twopc.Begin{})
	ask(n, twopc.Commit{Txn: first, Participants: set{2, 3}})
	hear(n, 2, twopc.Decision{Txn: first, Outcome: twopc.Committed})
	require.False(t, hear(n, 2, twopc.Ack{Txn: first}).Empty())
	require.True(t, hear(n, 2, twopc.Ack{Txn: first}).Empty())
	require.Equal(t, paxoscommit.Committed, n.Phase(first))
}

func TestForgetIsAnsweredWhenItIsDurable(t *testing.T) {
	n := alone(t, 2)
	ask(n, twopc.Enlist{Txn: first})
	ask(n, twopc.Abort{Txn: first})
	out := ask(n, twopc.Forget{Txn: first})
	require.Equal(t, []machine.Reply{{ID: 1, Result: twopc.Forgotten{Txn: first}, After: out.Seq}}, out.Replies)
}

func TestHorizonsNeverGoBack(t *testing.T) {
	n := alone(t, 1)
	for _, claimed := range []twopc.Txn{txn(2, 1), txn(2, 2), txn(2, 3), txn(3, 1)} {
		hear(n, 2, paxoscommit.Claim{Txn: claimed, Ballot: ballot(1, 2)})
	}
	for _, c := range []struct {
		next uint64
		open []twopc.Txn
		kept int
	}{
		{3, []twopc.Txn{txn(2, 1)}, 3}, {2, nil, 3}, {3, []twopc.Txn{txn(2, 2)}, 3}, {3, nil, 2}, {4, nil, 1},
	} {
		hear(n, 2, paxoscommit.Horizon{Next: txn(2, c.next), Open: c.open})
		require.Len(t, n.Reports(), c.kept, "%+v", c)
	}
	require.Len(t, n.Horizons(), 1)
}

func TestOutcomesAreBounded(t *testing.T) {
	const kept = 1 << 15
	n := alone(t, 1)
	for number := range uint64(2*kept + 1) {
		ask(n, twopc.Begin{})
		ask(n, twopc.Abort{Txn: txn(1, number+1)})
	}
	require.Equal(t, twopc.OutcomeUnknown, n.Outcome(txn(1, kept)))
	require.Equal(t, twopc.Aborted, n.Outcome(txn(1, kept+1)))
	require.Equal(t, twopc.Aborted, n.Outcome(txn(1, 2*kept+1)))
	for _, other := range []twopc.Txn{txn(1, 2*kept+2), txn(2, 2*kept), {Coordinator: 1, Epoch: 2, Number: 2 * kept}} {
		require.Equal(t, twopc.OutcomeUnknown, n.Outcome(other))
	}
}

var kept = []machine.Record{
	paxoscommit.EpochRecord{Epoch: 2}, paxoscommit.RoundRecord{Round: 2}, paxoscommit.VotersRecord{Txn: first, Voters: set{1}},
	paxoscommit.Horizon{Next: txn(2, 5), Open: []twopc.Txn{txn(2, 3)}}, paxoscommit.Report{Txn: txn(2, 3), Promised: ballot(2, 1)},
	twopc.PreparedRecord{Txn: first, Peers: set{1}, Work: "work"},
}

func fold(t *testing.T, records []machine.Record) *paxoscommit.Storage {
	s := &paxoscommit.Storage{}
	for _, r := range records {
		require.NoError(t, s.Add(r))
	}
	return s
}

func TestStorage(t *testing.T) {
	require.ElementsMatch(t, kept, fold(t, fold(t, kept).Records()).Records())
	require.Empty(t, fold(t, nil).Records())
	least := []machine.Record{paxoscommit.EpochRecord{Epoch: 1}, paxoscommit.RoundRecord{Round: 1}}
	require.Equal(t, least, fold(t, least).Records())
	for _, r := range []machine.Record{
		kept[0], kept[1], kept[2], kept[3], kept[5], paxoscommit.EndRecord{Txn: txn(1, 2)},
		paxoscommit.VotersRecord{Txn: twopc.Txn{Coordinator: 1, Epoch: 3}},
		paxoscommit.Report{Txn: txn(2, 3), Promised: ballot(1, 1)}, paxoscommit.Report{Txn: txn(2, 4)},
	} {
		require.ErrorContains(t, fold(t, kept).Add(r), "cannot follow", r)
	}
}

func TestListsAreCopies(t *testing.T) {
	p, err := paxoscommit.New(paxoscommit.Config{Nodes: ids{1, 2}})
	require.NoError(t, err)
	s := fold(t, kept)
	n := p.Recover(1, s, &machine.Output{}).(*paxoscommit.Node)
	ask(n, paxoscommit.Resolve{Txn: first})
	before := n.AppendTo(s.AppendTo(nil))
	clear(s.Open())
	clear(s.Reports())
	clear(s.Horizons())
	clear(n.Transactions())
	clear(n.Branches())
	clear(n.Leads())
	clear(n.Reports())
	clear(n.Horizons())
	require.Equal(t, before, n.AppendTo(s.AppendTo(nil)))
}

func TestDecodersSayWhatIsWrong(t *testing.T) {
	_, err := paxoscommit.Codec{}.DecodeMessage(paxoscommit.Claim{Ballot: ballot(paxos.MaxRound, 1<<32-1)}.AppendTo(nil))
	require.NoError(t, err)
	for want, m := range map[string]machine.Data{
		"expected ascending order":            paxoscommit.Vote{Voters: set{2, 2}},
		"expected yes votes only from voters": paxoscommit.Proposal{Values: paxoscommit.Values{Yes: set{1}}},
		"expected at most the promised one":   paxoscommit.Report{Accepted: ballot(1, 1)},
		"the round is":                        paxoscommit.Claim{Ballot: ballot(paxos.MaxRound+1, 1)},
		"the open transaction 1/1.2":          paxoscommit.Horizon{Next: txn(1, 2), Open: []twopc.Txn{txn(1, 2)}},
		"the open transaction 1/1.1":          paxoscommit.Horizon{Next: txn(1, 2), Open: []twopc.Txn{first, first}},
		"the open transaction 1/1.3":          paxoscommit.Horizon{Next: txn(2, 2), Open: []twopc.Txn{txn(1, 3)}},
		"of two-phase commit only":            twopc.Inquiry{},
		"is not a known message type":         paxoscommit.EndRecord{},
	} {
		_, err := paxoscommit.Codec{}.DecodeMessage(m.AppendTo(nil))
		require.ErrorIs(t, err, wire.ErrMalformed)
		require.ErrorContains(t, err, want)
	}
	for want, b := range map[string][]byte{
		"of two-phase commit only":   twopc.EndRecord{}.AppendTo(nil),
		"is not a known record type": paxoscommit.Gone{}.AppendTo(nil),
		"paxoscommit: record":        append(kept[0].AppendTo(nil), 0),
	} {
		_, err := paxoscommit.Codec{}.DecodeRecord(b)
		require.ErrorContains(t, err, want)
	}
}

// In ballot 0, an acceptor counts only if it has accepted every vote.
func TestReportsOfSomeVotesDoNotCommit(t *testing.T) {
	n, voters := alone(t, 4), set{2, 3, 4}
	ask(n, twopc.Begin{})
	ask(n, twopc.Commit{Txn: txn(4, 1), Participants: voters})
	report := func(from machine.NodeID, yes set) *machine.Output {
		return hear(n, from, paxoscommit.Report{Txn: txn(4, 1), Values: paxoscommit.Values{Voters: voters, Yes: yes}})
	}
	require.Empty(t, report(1, voters).Replies)
	require.True(t, report(2, set{2}).Empty())
	require.Equal(t, []machine.Reply{{ID: 1, Result: twopc.Ended{Txn: txn(4, 1), Outcome: twopc.Committed}}}, report(2, voters).Replies)
}
