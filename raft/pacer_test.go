package raft_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
)

func TestAReadNeedsHeartbeatsOnlyToAPromptQuorum(t *testing.T) {
	s := led(t, stageOptions{nodes: 3})
	spare := func(h raft.Heartbeat) []bool {
		p := s.node(1).Pacer()
		return []bool{p.Sending(2, h), p.Sending(3, h)}
	}
	require.Equal(t, []bool{false, false}, spare(raft.Heartbeat{Round: 1}), "no read waits")

	s.must(t, ask(1, 1, raft.Read{}))
	require.Equal(t, []bool{false, true}, spare(raft.Heartbeat{Round: 1}), "the lower ID is preferred")
	require.False(t, s.node(1).Pacer().Sending(3, raft.AppendRequest{}))

	s.part(2)
	s.settle(t)
	s.must(t, ask(1, 2, raft.Read{}))
	require.Equal(t, []bool{true, false}, spare(raft.Heartbeat{Round: 2}), "node 2 has missed a round")
}

func TestOnlyTheResponseToANewCommitIndexIsRedundant(t *testing.T) {
	entries := []raft.Entry{{Term: 1, Data: "x"}}
	entry := raft.AppendRequest{Term: 1, PrevIndex: 1, PrevTerm: 1, Entries: entries, Commit: 1}
	committed := raft.AppendRequest{Term: 1, PrevIndex: 1, PrevTerm: 1, Entries: entries, Commit: 2}
	early := raft.AppendRequest{Term: 1, PrevIndex: 2, PrevTerm: 1, Commit: 1}
	empty := raft.AppendRequest{Term: 1, PrevIndex: 2, PrevTerm: 1, Commit: 2}
	for name, c := range map[string]struct {
		requests []raft.AppendRequest
		dropped  []bool
	}{
		"a new commit index":           {[]raft.AppendRequest{entry, empty, empty}, []bool{false, true, false}},
		"a heartbeat before that":      {[]raft.AppendRequest{entry, early, empty}, []bool{false, false, true}},
		"a transfer after catching up": {[]raft.AppendRequest{committed, empty}, []bool{false, false}},
		"rejections":                   {[]raft.AppendRequest{empty, empty}, []bool{false, false}},
	} {
		t.Run(name, func(t *testing.T) {
			n := led(t, stageOptions{nodes: 3}).node(2)
			p := n.Pacer()
			var dropped []bool
			for _, r := range c.requests {
				require.False(t, p.Receiving(1, &r))
				var out machine.Output
				n.Step(machine.Receive{From: 1, Message: r}, &out)
				dropped = append(dropped, p.(machine.Dropper).Redundant(1, out.Sends[0].Message))
			}
			require.Equal(t, c.dropped, dropped)
		})
	}
}
