//go:build extended

package rafttest

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/check/protocols/props"
	"github.com/tenet-go/tenet/internal/check/protocols/raftmodel"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/rsm/replog/logtest"
)

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was
// planted for it, and holds without the bug. No planted bug makes a leader
// overwrite its log: see TestLeaderAppendOnlyFails.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	sample.Deep(t) // tenet verify finds them too
	evidencetest.Planted(t, Evidence(), "testdata/planted", raftmodel.LeaderAppendOnly)
}

func built(t *testing.T, c raftmodel.Config) *explore.System {
	t.Helper()
	s, err := raftmodel.System(c)
	require.NoError(t, err)
	return s
}

// TestLeaderAppendOnlyFails: the property is violated by an artificial step,
// from a later state of a leader to an earlier one.
func TestLeaderAppendOnlyFails(t *testing.T) {
	s := built(t, raftmodel.Config{Nodes: 1, MaxTerm: 1, Commands: 2})
	w, _ := s.Initial()
	var leaders []*explore.Node
	for _, name := range []string{"fire election timer at 1", "persist 1", `ask propose "1" at 1, request 1`, `ask propose "2" at 1, request 2`} {
		w = do(t, s, w, name)
		if raftmodel.Leads(w.Nodes[0]) {
			leaders = append(leaders, w.Nodes[0])
		}
	}
	require.Len(t, leaders, 3)
	forth, _ := raftmodel.HistoryAfter(&w.Ghost.(*raftmodel.Ghost).History, &explore.Step{Before: leaders[0], After: leaders[2]})
	require.Empty(t, forth.Rewritten)
	back, changed := raftmodel.HistoryAfter(&w.Ghost.(*raftmodel.Ghost).History, &explore.Step{Before: leaders[2], After: leaders[1]})
	require.True(t, changed)
	require.ErrorContains(t, props.Failure(back.Rewritten), `node 1 leads term 1 and had 1:"2" at 3, which is gone`)
}

// do lets the event of that name happen.
func do(t *testing.T, s *explore.System, w *explore.World, name string) *explore.World {
	t.Helper()
	var names []string
	for _, next := range s.Transitions(w) {
		if next.Event.String() == name {
			return next.World
		}
		names = append(names, next.Event.String())
	}
	require.Contains(t, names, name)
	return nil
}

// TestWalkFindsBugs plants bugs in simulations of clients that write and read.
func TestWalkFindsBugs(t *testing.T) {
	sample.Deep(t)
	for name, c := range map[string]struct {
		bug      evidence.Disguise
		property string
	}{
		"entries are acknowledged before they are durable": {evidence.Hasty[raft.AppendResponse](), raftmodel.CommittedIsDurable},
		"votes are sent before they are durable":           {evidence.Hasty[raft.VoteResponse](), raftmodel.VoteIsDurable},
		"reads miss committed writes": {
			evidence.OnReply(func(raft.ReadAt) machine.Result { return raft.ReadAt{} }), logtest.Linearizability,
		},
		"accepted commands are reported as refused": {onOutput(func(in machine.Input, out *machine.Output) {
			if r, ok := in.(machine.Request); ok && out.Action == raft.ActionPropose && isCommand(r.Op.(raft.Propose).Data) {
				out.Reply(r.ID, raft.NotApplied{}, 0)
			}
		}), logtest.Linearizability},
		"election timers are not started": {
			evidence.WithoutTimers(func(t machine.Timer) bool { return t == raft.ElectionTimer }), raftmodel.SomebodyLeads,
		},
	} {
		t.Run(name, func(t *testing.T) {
			system := func() *explore.System {
				s, err := DefaultWorkload(3).System()
				require.NoError(t, err)
				s.Protocol = c.bug.Plant(s.Protocol)
				evidence.Only(s, c.property)
				return s
			}
			totals, err := walk.Many(context.Background(), system, walk.Options{
				Runs: 60, Workers: 1, Events: 1500, CheckEvery: 1, Timing: Timing, AskEvery: AskEvery, Time: time.Minute, Bound: 5 * time.Second,
			})
			require.NoError(t, err)
			require.NotNil(t, totals.Violation)
			require.Equal(t, c.property, totals.Violation.Property)
		})
	}
}

// isCommand reports whether an entry is a command of a session.
func isCommand(data string) bool {
	e, err := rsm.DecodeEntry(data)
	_, is := e.(rsm.Command)
	return err == nil && is
}
