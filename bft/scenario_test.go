package bft

import (
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestScenarioY01_OnlyNullifiedViewsAreSkipped(t *testing.T) {
	s, fork := newSubject(t, 4), Block{View: 2}
	s.get(s.proposal(first), s.cert(Notarize, first.Ref()))
	require.Empty(t, s.get(s.proposal(fork)))
	require.Contains(t, s.get(s.cert(Nullify, Ref{View: 1})), s.vote(Notarize, fork.Ref(), 4))
}

func TestScenarioY02_SignaturesCoverEverything(t *testing.T) {
	s := newSubject(t, 4)
	signature := s.vote(Notarize, first.Ref(), 1).Signature
	s.refuses(
		Vote{Statement{Notarize, Ref{2, first.Ref().Digest}}, signature}, Vote{Statement{Finalize, first.Ref()}, signature},
		Vote{Statement{Notarize, rival.Ref()}, signature}, Vote{Statement{Notarize, first.Ref()}, Signature{2, signature.Bytes}},
		Proposal{first, newKeys(t, "other").Sign(Statement{Notarize, first.Ref()}, 1).Bytes},
		Certificate{Statement{Finalize, rival.Ref()}, s.cert(Finalize, first.Ref()).Signatures})
}

func TestScenarioY03_NotarizationsCommitNothing(t *testing.T) {
	s := newSubject(t, 4)
	s.get(s.proposal(first), s.cert(Notarize, first.Ref()), s.proposal(child), s.cert(Notarize, child.Ref()))
	require.Empty(t, s.applied)
	s.get(s.cert(Finalize, child.Ref()))
	require.Equal(t, []machine.Command{commit(1, first), commit(2, child)}, s.applied)
}

func TestScenarioY05_RestartKeepsTheTimeout(t *testing.T) {
	s := newSubject(t, 4)
	s.get(s.proposal(first))
	s.do(machine.Fire{Timer: ViewTimer{}})
	s.restart()
	require.NotContains(t, s.get(s.cert(Notarize, first.Ref())), s.vote(Finalize, first.Ref(), 4))
}

func TestScenarioY06_RestartKeepsTheVote(t *testing.T) {
	s := newSubject(t, 4)
	out := s.do(machine.Receive{From: 1, Message: s.proposal(first)})
	require.Equal(t, machine.Send{To: 1, Message: s.vote(Notarize, first.Ref(), 4), After: 1}, out.Sends[0])
	s.restart()
	require.Empty(t, s.get(s.proposal(rival)))
	require.Equal(t, []machine.Message{first}, s.get(Fetch{first.Ref()}))
}

func TestScenarioY07_VotesNeedTheLeaderAndANotarizedParent(t *testing.T) {
	s := newSubject(t, 4)
	s.refuses(Proposal{first, s.vote(Notarize, first.Ref(), 2).Bytes}, s.proposal(Block{View: 1, Parent: first.Ref()}))
	s.get(s.proposal(first), s.cert(Nullify, Ref{View: 1}))
	require.Empty(t, s.get(s.proposal(child)))
	require.Contains(t, s.get(s.cert(Notarize, first.Ref())), s.vote(Notarize, child.Ref(), 4))
}

func TestScenarioY09_LeaderAlwaysHasAParent(t *testing.T) {
	s := newSubject(t, 3)
	s.get(s.proposal(first), s.cert(Nullify, Ref{View: 1}), s.cert(Notarize, first.Ref()), s.cert(Nullify, Ref{View: 2}))
	require.Equal(t, []machine.Message{s.proposal(Block{View: 3, Parent: first.Ref()})}, s.sent(machine.Flush{}))
}

func TestScenarioY13_EachSignerCountsOnce(t *testing.T) {
	s := newSubject(t, 4)
	vote := s.vote(Notarize, first.Ref(), 1)
	s.get(vote, s.proposal(first))
	s.refuses(vote, s.proposal(first), s.vote(Notarize, first.Ref(), 4), Vote{vote.Statement, Signature{1, "invalid"}})
	require.EqualValues(t, 1, s.View())
	peer := newSubject(t, 3)
	peer.get(s.get(s.vote(Notarize, first.Ref(), 2))...)
	require.EqualValues(t, 2, peer.View(), "the certificate is valid")
}

func TestScenarioY16_NotarizedBlockReplacesItsRival(t *testing.T) {
	s := newSubject(t, 4)
	s.get(s.proposal(rival))
	require.Contains(t, s.get(s.cert(Notarize, first.Ref())), Fetch{first.Ref()})
	s.refuses(rival, Block{View: 1, Parent: Ref{Digest: Digest{1}}, Commands: first.Commands})
	s.get(s.cert(Finalize, first.Ref()), first)
	s.restart()
	proof := Equivocation{s.vote(Notarize, rival.Ref(), 1), s.vote(Notarize, first.Ref(), 1)}
	require.Equal(t, []machine.Command{proof, commit(1, first)}, s.applied)
	require.True(t, proof.Verify(s.keys))
	require.False(t, Equivocation{proof.First, s.vote(Finalize, first.Ref(), 1)}.Verify(s.keys))
	require.False(t, Equivocation{proof.First, Vote{proof.Second.Statement, proof.First.Signature}}.Verify(s.keys))
}

func TestScenarioY17_CatchUpMeetsNormalCommit(t *testing.T) {
	s := newSubject(t, 4)
	s.get(s.cert(Finalize, child.Ref()), child, s.proposal(first))
	s.refuses(first, s.cert(Finalize, first.Ref()), s.cert(Finalize, child.Ref()))
	for range 2 {
		require.Equal(t, Accepted, s.request(Compact{Checkpoint{1, first.Ref()}}))
	}
	require.Equal(t, []machine.Command{commit(1, first), commit(2, child)}, s.applied)
	s.restart()
	require.Equal(t, []machine.Command{Restore{Checkpoint{1, first.Ref()}}, commit(2, child)}, s.applied)
}

func TestScenarioY18_MalformedCertificates(t *testing.T) {
	s := newSubject(t, 4)
	c := s.cert(Notarize, first.Ref())
	a, b := c.Signatures[0], c.Signatures[1]
	for _, signatures := range [][]Signature{nil, {a, b}, {a, b, b}, {b, a, b}, {a, b, {math.MaxUint32, b.Bytes}}, {a, b, {3, ""}}} {
		s.refuses(Certificate{c.Statement, signatures})
	}
	s.refuses(s.cert(kinds, first.Ref()), s.cert(Nullify, first.Ref()), s.cert(Notarize, Ref{View: 1}))
}

func TestScenarioY19_ClaimedHeightsChangeNothing(t *testing.T) {
	s := newSubject(t, 4)
	s.get(Status{Final: math.MaxUint64}, Status{})
	require.False(t, s.busy())
	s.get(s.proposal(first), s.cert(Finalize, first.Ref()))
	require.True(t, s.unacknowledged(2))
	require.Equal(t, []machine.Message{s.cert(Finalize, first.Ref())}, s.get(Status{Response: true}))
	require.Empty(t, s.get(Status{Final: math.MaxUint64, Response: true}))
}
