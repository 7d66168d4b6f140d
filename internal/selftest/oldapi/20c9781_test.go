//go:build extended

package oldapi

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/raft/rafttest"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

func TestEmbeddedCrowd(t *testing.T) {
	s, err := rafttest.DefaultWorkload(3).System()
	require.NoError(t, err)
	w, _ := s.Initial()
	initial := w.Ghost.(*rafttest.Crowd)
	clients := *initial.Crowd
	clients.Twice = "twice"
	g := &rafttest.Crowd{History: initial.History, Crowd: &clients}
	require.Equal(t, "twice", g.Clients().Twice)
	g.Untrue = "untrue"

	next := g.Observe(s.Transitions(w)[0].Step).(*rafttest.Crowd)
	require.Equal(t, []string{"twice", "untrue"}, []string{next.Twice, next.Untrue})
	require.Equal(t, []string{"twice", "untrue"}, []string{next.Crowd.Twice, next.Crowd.Untrue})
}

func TestEmbeddedAsked(t *testing.T) {
	s, err := rafttest.System(rafttest.Config{Nodes: 1, MaxTerm: 1, Commands: 1, Reads: 1})
	require.NoError(t, err)
	told := [][]logtest.Telling{{logtest.ToldUnknown}}
	require.True(t, (&rafttest.Ghost{Asked: logtest.Asked{Clients: told}}).Told(logtest.ToldUnknown))

	g := *s.Ghost.(*rafttest.Ghost)
	g.Asked.Clients = told
	g.Reads = []logtest.Read{{From: 2, Answers: []uint64{1}}}
	require.True(t, g.Told(logtest.ToldUnknown))
	require.Error(t, g.AreFresh(2))
}
