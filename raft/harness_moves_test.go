package raft_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// Moves of many steps, of which longer stories are made.

// careful turns pre-vote and check-quorum on.
func careful(_ machine.NodeID, c *raft.Config) { c.PreVote, c.CheckQuorum = true, true }

// led returns a stage on which node 1 leads, and all members know it.
func led(t *testing.T, o stageOptions) *stage {
	t.Helper()
	s := start(t, o)
	s.elect(t, 1)
	return s
}

// beat lets a leader send heartbeats until what was lost is found.
func (s *stage) beat(t *testing.T, id machine.NodeID) {
	t.Helper()
	s.settle(t)
	for range 3 {
		if s.possible(fire(id, raft.HeartbeatTimer)) {
			s.must(t, fire(id, raft.HeartbeatTimer))
			s.settle(t)
		}
	}
}

// timeOut fires a timer, and lets all nodes do what follows.
func (s *stage) timeOut(t *testing.T, timer raft.Timer, ids ...machine.NodeID) {
	t.Helper()
	for _, id := range ids {
		s.must(t, fire(id, timer))
		s.settle(t)
	}
}

// changeID is the ID of requests for changes.
const changeID = 100

// change lets a leader make a whole change.
func (s *stage) change(t *testing.T, id machine.NodeID, members []replog.Member) {
	t.Helper()
	delete(s.told, changeID)
	s.must(t, ask(id, changeID, raft.ChangeMembers{Members: members}))
	s.beat(t, id)
	require.Len(t, s.told[changeID], 1)
	require.Contains(t, s.told[changeID][0], "members changed")
}

// changeUntil lets node 1 make a change until it has written and sent the entry of
// a phase. No other node has it yet.
func (s *stage) changeUntil(t *testing.T, phase raft.Phase, members []replog.Member) {
	t.Helper()
	s.must(t, ask(1, changeID, raft.ChangeMembers{Members: members}))
	s.must(t, flush(1))
	for steps := 0; s.phase(1) != phase; steps++ {
		require.Less(t, steps, 1000)
		step, err := s.oneOf(raftmodel.First(len(s.nodes)))
		require.NoError(t, err)
		if step == nil {
			s.must(t, fire(1, raft.HeartbeatTimer))
		}
	}
	s.settle(t, 1)
}

func (s *stage) phase(id machine.NodeID) raft.Phase {
	c, _ := s.node(id).Configuration()
	return c.Phase
}

// part is cut, and the messages that are on their way over the cut are lost too.
func (s *stage) part(ids ...machine.NodeID) {
	s.cut(ids...)
	s.mail = slices.DeleteFunc(s.mail, func(e explore.Envelope) bool { return s.lost(e.From, e.To) })
}

// restart crashes nodes, and recovers them from the summary of their records.
func (s *stage) restart(t *testing.T, ids ...machine.NodeID) {
	t.Helper()
	for _, id := range ids {
		s.restartWith(t, id, s.at(id).Durable.(*raft.Storage).Records())
	}
}

func (s *stage) restartWith(t *testing.T, id machine.NodeID, records []machine.Record) {
	t.Helper()
	s.must(t, crash(id, 0))
	s.at(id).Durable = s.protocols[id].Empty(id)
	for _, r := range records {
		decoded, err := raft.Codec{}.DecodeRecord(r.AppendTo(nil))
		require.NoError(t, err)
		require.NoError(t, s.at(id).Durable.Add(decoded))
	}
	s.must(t, recovery(id))
}

// compact lets the application of a node take a snapshot of all that it has.
func (s *stage) compact(t *testing.T, id machine.NodeID) {
	t.Helper()
	s.must(t, ask(id, 99, raft.TakeSnapshot{Index: s.node(id).Commit(), Size: 1, Handle: uint64(id)}))
	s.settle(t, id)
}

// write proposes a command, and reports whether it is applied.
func (s *stage) write(t *testing.T, id machine.NodeID, data string) bool {
	t.Helper()
	last, _ := s.node(id).Last()
	request := machine.RequestID(1000*uint64(s.node(id).Term()) + last)
	s.propose(t, id, request, data)
	s.settle(t)
	return slices.Contains(s.told[request], "applied")
}

// requireMembers requires that these members know that they are the final ones.
func (s *stage) requireMembers(t *testing.T, members []replog.Member) {
	t.Helper()
	for _, m := range members {
		is := s.node(m.ID).Membership()
		require.Equal(t, replog.Membership{Index: is.Index, Members: members}, is, "node %d", m.ID)
	}
}

func plus(members []replog.Member, id machine.NodeID, kind replog.Kind) []replog.Member {
	return append(members, replog.Member{ID: id, Kind: kind})
}
