package paxos_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
)

var (
	_ machine.Timed      = (*paxos.Protocol)(nil)
	_ machine.Summarized = (*paxos.ProposerStorage)(nil)
	_ machine.Summarized = (*paxos.AcceptorStorage)(nil)
)

// protocol has the acceptors 1 to 3 and the proposers 4 and 5.
var protocol = must(paxos.New(paxos.Config{Acceptors: must(quorum.Majority(1, 2, 3)), Proposers: []machine.NodeID{5, 4}}))

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func step(m machine.Machine, in machine.Input) *machine.Output {
	var out machine.Output
	m.Step(in, &out)
	return &out
}

// recovered returns a node whose storage has these records, and what it asks for.
func recovered(t require.TestingT, id machine.NodeID, records ...machine.Record) (machine.Machine, *machine.Output) {
	storage := protocol.Empty(id)
	for _, r := range records {
		require.NoError(t, storage.Add(r))
	}
	var out machine.Output
	m := protocol.Recover(id, storage, &out)
	require.Equal(t, paxos.ActionRecover, out.Action)
	return m, &out
}

func ballot(round uint64, proposer machine.NodeID) paxos.Ballot {
	return paxos.Ballot{Round: round, Proposer: proposer}
}

func TestConfigurationErrorsAreListed(t *testing.T) {
	_, err := paxos.New(paxos.Config{RetryInterval: -time.Second})
	for _, want := range []string{"RetryInterval is -1s", "there are no acceptors", "there are no proposers"} {
		require.ErrorContains(t, err, want)
	}
	_, err = paxos.New(paxos.Config{Acceptors: must(quorum.Majority(1, 2)), Proposers: []machine.NodeID{3, 2, 3}})
	require.ErrorContains(t, err, "proposer 3 is listed twice")
	require.ErrorContains(t, err, "node 2 is both a proposer and an acceptor")
	require.Equal(t, []machine.NodeID{4, 5}, protocol.Proposers())
	require.Equal(t, []machine.NodeID{1, 2, 3}, protocol.Acceptors().Members())
}

func TestNodesOfNoClusterPanic(t *testing.T) {
	require.PanicsWithValue(t, "paxos: node 9 is neither a proposer nor an acceptor", func() { protocol.Empty(9) })
	for id, storage := range map[machine.NodeID]machine.Durable{1: protocol.Empty(4), 4: protocol.Empty(1), 9: protocol.Empty(1), 8: protocol.Empty(4)} {
		require.Panics(t, func() { protocol.Recover(id, storage, &machine.Output{}) }, "node %d", id)
	}
}

func TestStorageRefusesWhatCannotFollow(t *testing.T) {
	founded, again := paxos.JoinRecord{New: true}, paxos.JoinRecord{}
	promised := func(round uint64) machine.Record { return paxos.PromiseRecord{Ballot: ballot(round, 4)} }
	voted := func(round uint64) machine.Record {
		return paxos.VoteRecord{Vote: paxos.Vote{Ballot: ballot(round, 4), Value: "v"}}
	}
	decided := paxos.DecisionRecord{Value: "v"}
	for _, c := range []struct {
		id      machine.NodeID
		records []machine.Record
		want    string
	}{
		{4, []machine.Record{paxos.RoundRecord{Round: 2}, paxos.RoundRecord{Round: 2}}, "round 2 after round 2"},
		{4, []machine.Record{founded}, "storage of a proposer: a record of type paxos.JoinRecord"},
		{1, []machine.Record{paxos.RoundRecord{Round: 2}}, "storage of an acceptor: a record of type paxos.RoundRecord"},
		{1, []machine.Record{founded, founded}, "cannot follow"},
		{1, []machine.Record{again}, "cannot follow"},
		{1, []machine.Record{promised(1)}, `"promised 1.4" cannot follow "silent"`},
		{1, []machine.Record{voted(1)}, "cannot follow"},
		{1, []machine.Record{founded, promised(2), promised(2)}, "cannot follow"},
		{1, []machine.Record{founded, promised(2), voted(1)}, "cannot follow"},
		{1, []machine.Record{founded, promised(2), voted(2), voted(2)}, "cannot follow"},
		{1, []machine.Record{decided, decided}, "cannot follow"},
		{1, []machine.Record{decided, founded}, "cannot follow"},
		{1, []machine.Record{founded, again, voted(1)}, "cannot follow"},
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

// TestALostDiskIsEmptyStorage: models let an acceptor join again where a real disk is
// lost. Both leave the same storage.
func TestALostDiskIsEmptyStorage(t *testing.T) {
	storage := protocol.Empty(1)
	for _, r := range []machine.Record{
		paxos.JoinRecord{New: true}, paxos.VoteRecord{Vote: paxos.Vote{Ballot: ballot(1, 4), Value: "v"}}, paxos.PromiseRecord{Ballot: ballot(2, 5)}, paxos.JoinRecord{},
	} {
		require.NoError(t, storage.Add(r))
	}
	require.Equal(t, protocol.Empty(1), storage)
}

// genSmallRecord draws records about few ballots, so that many follow one another.
func genSmallRecord(t *rapid.T) machine.Record {
	b := ballot(rapid.Uint64Range(1, 9).Draw(t, "round"), 4)
	return rapid.SampledFrom([]machine.Record{
		paxos.RoundRecord{Round: b.Round}, paxos.JoinRecord{New: true}, paxos.JoinRecord{}, paxos.PromiseRecord{Ballot: b}, paxos.PromiseRecord{Ballot: b},
		paxos.VoteRecord{Vote: paxos.Vote{Ballot: b, Value: "v"}}, paxos.DecisionRecord{Value: "v"},
	}).Draw(t, "record")
}

// TestSummariesAddUpToTheSameStorage: a summary adds up to storage with the same
// encoding.
func TestSummariesAddUpToTheSameStorage(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		id := rapid.SampledFrom([]machine.NodeID{1, 4}).Draw(t, "node")
		written := protocol.Empty(id)
		for range rapid.IntRange(0, 40).Draw(t, "records") {
			if copied := written.Clone(); copied.Add(genSmallRecord(t)) == nil {
				written = copied
			}
		}
		records := written.(machine.Summarized).Records()
		require.LessOrEqual(t, len(records), 3)
		summary := protocol.Empty(id)
		for _, r := range records {
			require.NoError(t, summary.Add(r))
		}
		require.Equal(t, written.AppendTo(nil), summary.AppendTo(nil))
	})
}

// TestTimersRunAsConfigured: the longest time of a retry doubles with each failed
// ballot of a request, up to a limit. It does not depend on the round, which rises for
// ever in a register. A proposer that was overtaken waits for less.
func TestTimersRunAsConfigured(t *testing.T) {
	p := must(paxos.New(paxos.Config{Acceptors: protocol.Acceptors(), Proposers: []machine.NodeID{4}, RetryInterval: time.Second}))
	for timer, longest := range map[machine.Timer]time.Duration{
		paxos.RetryTimer{Round: 1 << 40}: 2 * time.Second, paxos.RetryTimer{Failed: 2}: 8 * time.Second, paxos.RetryTimer{Failed: 5}: 64 * time.Second,
		paxos.RetryTimer{Failed: 1 << 40}: 64 * time.Second, paxos.InquiryTimer{}: 2 * time.Second,
	} {
		least, most := p.Timeout(timer)
		require.Equal(t, []time.Duration{time.Second, longest}, []time.Duration{least, most}, "%v", timer)
	}
	for failed, longest := range map[uint64]time.Duration{0: time.Second / 32, 7: time.Second / 32, 8: time.Second / 16, 40: time.Second, 1 << 40: 64 * time.Second} {
		least, most := p.Timeout(paxos.RetryTimer{Round: 1 << 40, Failed: failed, Overtaken: true})
		require.Equal(t, []time.Duration{time.Second / 64, longest}, []time.Duration{least, most}, "%d failed", failed)
	}
	least, _ := protocol.Timeout(paxos.RetryTimer{Round: 1})
	require.Equal(t, 200*time.Millisecond, least)
}

func TestCheckSaysWhyARequestIsRefused(t *testing.T) {
	silent, _ := recovered(t, 1)
	voting, _ := recovered(t, 1, paxos.JoinRecord{New: true})
	proposer, _ := recovered(t, 4)
	for _, c := range []struct {
		m    machine.Machine
		op   machine.Op
		want string // "" if it is accepted
	}{
		{proposer, paxos.Join{}, "a proposer accepts only Propose"},
		{proposer, paxos.Propose{Value: "v"}, ""},
		{silent, paxos.Propose{Value: "v"}, "an acceptor accepts only Join"},
		{silent, paxos.Join{}, "empty storage, and waits for the decision"},
		{silent, paxos.Join{New: true}, ""},
		{voting, paxos.Propose{Value: "v"}, "an acceptor accepts only Join"},
		{voting, paxos.Join{New: true}, "joined already"},
		{voting, paxos.Join{}, ""},
	} {
		err := c.m.(interface{ Check(op machine.Op) error }).Check(c.op)
		require.Equal(t, err != nil, step(c.m.Clone(), machine.Request{ID: 1, Op: c.op}).Empty(), "%v", c.op)
		if c.want == "" {
			require.NoError(t, err)
			continue
		}
		require.ErrorIs(t, err, paxos.ErrRefused)
		require.ErrorContains(t, err, c.want)
	}
}

// TestScenarioP10_EmptyStorageDoesNotVote: an acceptor that starts without its data
// is silent, without being told.
func TestScenarioP10_EmptyStorageDoesNotVote(t *testing.T) {
	m, out := recovered(t, 1)
	require.Equal(t, []machine.TimerChange{{Timer: paxos.InquiryTimer{}}}, out.Timers)
	require.True(t, step(m, machine.Receive{From: 4, Message: paxos.Prepare{Ballot: ballot(1, 4)}}).Empty())
	require.True(t, step(m, machine.Receive{From: 4, Message: paxos.Accept{Ballot: ballot(1, 4), Value: "v"}}).Empty())
	require.Len(t, step(m, machine.Fire{Timer: paxos.InquiryTimer{}}).Sends, 2)

	out = step(m, machine.Request{ID: 9, Op: paxos.Join{New: true}})
	require.True(t, step(m, machine.Fire{Timer: paxos.InquiryTimer{}}).Empty(), "a late timer")
	require.Equal(t, []machine.TimerChange{{Timer: paxos.InquiryTimer{}, Stop: true}}, out.Timers)
	require.Equal(t, []machine.Reply{{ID: 9, Result: paxos.Joined{}, After: 1}}, out.Replies)
	out = step(m, machine.Receive{From: 4, Message: paxos.Prepare{Ballot: ballot(1, 4)}})
	require.Equal(t, []machine.Send{{To: 4, Message: paxos.Promise{Ballot: ballot(1, 4)}, After: 2}}, out.Sends)
}

// TestScenarioP04_VotesOfOthersDoNotCount: only acceptors vote.
func TestScenarioP04_VotesOfOthersDoNotCount(t *testing.T) {
	m, _ := recovered(t, 4)
	step(m, machine.Request{ID: 1, Op: paxos.Propose{Value: "v"}})
	step(m, machine.Persisted{Seq: 1})
	for _, from := range []machine.NodeID{0, 4, 5, 9} {
		require.True(t, step(m, machine.Receive{From: from, Message: paxos.Promise{Ballot: ballot(1, 4)}}).Empty())
	}
	require.False(t, step(m, machine.Receive{From: 1, Message: paxos.Promise{Ballot: ballot(1, 4)}}).Empty())
}

// TestPMS_2_5_TheNextBallotExceedsWhatWasHeardOf: a proposer that is far behind does
// not try each round.
func TestPMS_2_5_TheNextBallotExceedsWhatWasHeardOf(t *testing.T) {
	acceptor, _ := recovered(t, 1, paxos.JoinRecord{New: true}, paxos.PromiseRecord{Ballot: ballot(40, 5)})
	out := step(acceptor, machine.Receive{From: 4, Message: paxos.Prepare{Ballot: ballot(1, 4)}})
	reject := paxos.Reject{Ballot: ballot(1, 4), Round: 40}
	require.Equal(t, []machine.Send{{To: 4, Message: reject}}, out.Sends)

	m, _ := recovered(t, 4)
	step(m, machine.Request{ID: 1, Op: paxos.Propose{Value: "v"}})
	step(m, machine.Persisted{Seq: 1})
	require.True(t, step(m, machine.Receive{From: 1, Message: paxos.Reject{Ballot: ballot(2, 4), Round: 50}}).Empty(), "another ballot")
	require.False(t, step(m, machine.Receive{From: 1, Message: reject}).Empty())
	require.True(t, step(m, machine.Receive{From: 2, Message: paxos.Reject{Ballot: ballot(1, 4), Round: 30}}).Empty(), "it knows of a higher round")
	require.True(t, step(m, machine.Fire{Timer: paxos.RetryTimer{Round: 9}}).Empty(), "the timer of another round")
	out = step(m, machine.Fire{Timer: paxos.RetryTimer{Round: 1}})
	require.Equal(t, []machine.Record{paxos.RoundRecord{Round: 41}}, out.Records)
}

// TestAllClientsAreTold: clients that ask while a ballot is under way wait for its
// decision, and those that ask later are told at once.
func TestAllClientsAreTold(t *testing.T) {
	m, _ := recovered(t, 4)
	for _, id := range []machine.RequestID{7, 3, 5} {
		step(m, machine.Request{ID: id, Op: paxos.Propose{Value: "v"}})
	}
	p := m.(*paxos.Proposer)
	require.Equal(t, []machine.RequestID{3, 5, 7}, p.Requests())
	require.Equal(t, ballot(1, 4), p.Ballot())
	out := step(m, machine.Receive{From: 5, Message: paxos.Decision{Value: "w"}})
	require.Len(t, out.Replies, 3)
	require.Equal(t, machine.Reply{ID: 3, Result: paxos.Chosen{Value: "w"}}, out.Replies[0])
	require.Empty(t, step(m, machine.Persisted{Seq: 1}).Timers, "there is nothing to try again")
	require.Equal(t, []machine.Reply{{ID: 8, Result: paxos.Chosen{Value: "w"}}}, step(m, machine.Request{ID: 8, Op: paxos.Propose{Value: "v"}}).Replies)
	require.True(t, step(m, machine.Receive{From: 5, Message: paxos.Decision{Value: "w"}}).Empty())
}
