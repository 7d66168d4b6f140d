package storedlog_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/quorum"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/replicated/internal/storedlog"
)

func TestOnlyNewEntriesNeedRoom(t *testing.T) {
	const size = 1000
	data := strings.Repeat("x", size)
	// Each returns the message of node 1 with the entries from first to last.
	appendRequest := func(term, first, last uint64) machine.Message {
		m := raft.AppendRequest{Term: raft.Term(term), PrevIndex: first - 1, PrevTerm: raft.Term(min(first-1, 1))}
		for range last - first + 1 {
			m.Entries = append(m.Entries, raft.Entry{Term: m.Term, Data: data})
		}
		return m
	}
	accept := func(round, first, last uint64) machine.Message {
		ballot := paxos.Ballot{Round: round, Proposer: 1}
		m := multipaxos.Accept{Votes: multipaxos.Votes{Ballot: ballot, First: first}}
		for range last - first + 1 {
			m.Entries = append(m.Entries, multipaxos.Entry{Ballot: ballot, Data: data})
		}
		return m
	}
	nodes := []machine.NodeID{1, 2, 3}
	raftLog, err := raft.New(raft.Config{Voters: nodes})
	require.NoError(t, err)
	majority, err := quorum.Majority(nodes...)
	require.NoError(t, err)
	paxosLog, err := multipaxos.New(multipaxos.Config{Nodes: majority})
	require.NoError(t, err)
	for name, l := range map[string]struct {
		log     machine.Protocol
		message func(term, first, last uint64) machine.Message
	}{"raft": {raftLog, appendRequest}, "multipaxos": {paxosLog, accept}} {
		t.Run(name, func(t *testing.T) {
			follower := l.log.Recover(2, l.log.Empty(2), new(machine.Output))
			for _, step := range []struct {
				what              string
				term, first, last uint64
				fresh             int
			}{
				{"new", 1, 1, 4, 4},
				{"repeated", 1, 1, 4, 0},
				{"old", 1, 2, 3, 0},
				{"empty", 1, 5, 4, 0},
				{"partly repeated", 1, 3, 7, 3},
				{"of another leader", 2, 6, 7, 2},
				{"repeated by that leader", 2, 6, 7, 0},
			} {
				m := l.message(step.term, step.first, step.last)
				estimate := storedlog.Unstored(follower, m, len(m.AppendTo(nil)))

				var out machine.Output
				follower.Step(machine.Receive{From: 1, Message: m}, &out)
				written := 0
				for _, r := range out.Records {
					written += len(r.AppendTo(nil))
				}
				require.Equal(t, step.fresh, written/size, step.what)
				require.Equal(t, step.fresh, estimate/size, step.what)
				require.Equal(t, step.fresh == 0, estimate == 0, step.what)
			}
		})
	}
}
