//go:build extended

package logtest

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/raft"
	"github.com/tenet-go/tenet/rsm/replog"
)

// lie changes what a node says of the members.
type lie func(id machine.NodeID, m *replog.Membership)

type lying struct {
	replog.Changeable
	lie lie
}

func (p lying) Recover(id machine.NodeID, storage machine.Durable, out *machine.Output) machine.Machine {
	return liar{p.Changeable.Recover(id, storage, out).(replog.ChangeableNode), id, p.lie}
}

type liar struct {
	replog.ChangeableNode
	id  machine.NodeID
	lie lie
}

func (n liar) Clone() machine.Machine {
	return liar{n.ChangeableNode.Clone().(replog.ChangeableNode), n.id, n.lie}
}

func (n liar) Membership() replog.Membership {
	m := n.ChangeableNode.Membership()
	m.Members = slices.Clone(m.Members)
	n.lie(n.id, &m)
	return m
}

// answering answers each change at once, with these results and no others.
func answering(results ...machine.Result) evidence.Disguise {
	return evidence.Disguise{Out: func(_ machine.NodeID, in machine.Input, out *machine.Output) {
		out.Replies = slices.DeleteFunc(out.Replies, func(r machine.Reply) bool { return r.ID >= firstChange })
		if r, ok := in.(machine.Request); ok && r.ID >= firstChange {
			for _, result := range results {
				out.Reply(r.ID, result, 0)
			}
		}
	}}
}

func TestBreachesOfChangesAreFound(t *testing.T) {
	for _, b := range []struct {
		property, says string
		lie            lie
		bug            evidence.Disguise
	}{
		{property: ChangesAreTrue, says: "no node has these members", bug: answering(raft.ReadAt{})},
		{property: ChangesAreTrue, says: "was said to have no effect", bug: answering(raft.NotApplied{})},
		{property: ChangesAreTrue, says: "expected one replog.Answered", bug: answering(raft.Unknown{}, raft.Unknown{})},
		{property: ChangesAreTrue, says: "says that it is removed", lie: func(id machine.NodeID, m *replog.Membership) { m.Removed = id == 2 }},
		{property: ChangesAreTrue, says: "is a witness", lie: func(_ machine.NodeID, m *replog.Membership) { m.Members[0].Kind = replog.Witness }},
		{property: MembersAgree, says: "and another node", lie: func(_ machine.NodeID, m *replog.Membership) { m.Index = 0 }},
		{property: ChangesEnd, says: "Changing:true", lie: func(id machine.NodeID, m *replog.Membership) { m.Changing = m.Changing || id == 2 }},
		{property: ChangesEnd, says: "does not know that it is removed", lie: func(id machine.NodeID, m *replog.Membership) {
			if !has(m.Members, id) || m.Removed {
				*m = replog.Membership{Members: replog.Voters(1, 2, 3)}
			}
		}},
	} {
		t.Run(b.says, func(t *testing.T) {
			w := usual(t)
			joining, err := raft.New(raft.Config{Join: 1, PreVote: true, CheckQuorum: true})
			require.NoError(t, err)
			w.Nodes, w.Founders, w.Joining = 5, 3, joining
			if b.lie != nil {
				w.Log = lying{w.Log.(replog.Changeable), b.lie}
			}
			options := w.Options(20)
			options.Workers, options.Events, options.Bound = 1, 1000, options.Bound/5
			totals, err := walk.Many(t.Context(), func() *explore.System {
				s, _ := w.System() // the workload is valid
				evidence.Only(s, b.property)
				s.Protocol = b.bug.Plant(s.Protocol)
				return s
			}, options)
			require.NoError(t, err)
			require.NotNil(t, totals.Violation)
			require.Equal(t, b.property, totals.Violation.Property)
			require.Contains(t, totals.String(), b.says)
		})
	}
}
