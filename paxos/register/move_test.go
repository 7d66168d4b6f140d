package register_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/paxos"
	"github.com/tenet-go/tenet/paxos/register"
	"github.com/tenet-go/tenet/quorum"
)

// story is a register on nodes 1, 2 and 3 of five.
type story struct {
	t *testing.T
	s *explore.System
	w *explore.World
	// Messages whose names begin with late are not delivered.
	late string
}

var (
	to145 = must(quorum.Majority(1, 4, 5))
	to235 = must(quorum.Majority(2, 3, 5))
)

// newStory returns a register that node 1 may move to145, and node 2 to235. Its value
// is "k", which only nodes 2 and 3 have.
func newStory(t *testing.T) *story {
	s := must(paxosmodel.Register(paxosmodel.RegisterConfig{
		Nodes: 5, Spares: 2, Phase1: 2, Phase2: 2, Changes: 2, Reads: 3, Deleters: 5, Crashes: 1,
		Moves: map[machine.NodeID][]quorum.System{1: {to145}, 2: {to235}},
	}))
	w, _ := s.Initial()
	y := &story{t: t, s: s, w: w}
	y.do("ask change", 3, 1, 2)
	require.Equal(t, register.Written{}, y.do("ask write", 3, 2))
	return y
}

// do lets an event happen at a node, and then all that follows among that node and
// some others. It returns the last answer to a client, or nil.
func (y *story) do(name string, at machine.NodeID, with ...machine.NodeID) (result machine.Result) {
	y.t.Helper()
	var queue []explore.Event
	for _, e := range y.s.Candidates(y.w) {
		if e.Node == at && strings.HasPrefix(e.String(), name) {
			queue = append(queue, e)
		}
	}
	require.Len(y.t, queue, 1, name)
	for ; len(queue) > 0; queue = queue[1:] {
		next, happens := y.s.Try(y.w, queue[0])
		if !happens {
			continue
		}
		require.NoError(y.t, next.Err)
		property, why := y.s.Broken(next.World)
		require.NoError(y.t, why, property)
		y.w = next.World
		if len(next.Records) > 0 {
			queue = append(queue, explore.Event{Kind: explore.Persist, Node: next.After.ID})
		}
		for _, e := range next.Sends {
			if (e.To == at || slices.Contains(with, e.To)) && (y.late == "" || !strings.HasPrefix(e.Message.String(), y.late)) {
				queue = append(queue, explore.Event{Kind: explore.Deliver, Node: e.To, Envelope: e})
			}
		}
		for _, r := range next.Replies {
			result = r.Result
		}
	}
	return result
}

func (y *story) node(id machine.NodeID) *register.Node {
	return y.w.Nodes[id-1].Innermost().(*register.Node)
}

// TestScenarioP09_TheStateMovesWithTheNodes: none of the new nodes had the value, and
// two of them are a quorum.
func TestScenarioP09_TheStateMovesWithTheNodes(t *testing.T) {
	y := newStory(t)
	require.Equal(t, register.Moved{Nodes: to145.Encode()}, y.do("ask move", 1, 2, 4, 5))
	require.Equal(t, register.Value{Value: "k"}, y.do("ask read", 4, 5))
	require.False(t, y.node(2).Stores())
}

// TestScenarioP09_OldNodesChangeNothing: nodes 2 and 3 are a quorum of the old nodes, and
// nobody has told them that the move has taken effect.
func TestScenarioP09_OldNodesChangeNothing(t *testing.T) {
	for _, request := range []string{"ask change", "ask read", "ask delete", "ask move"} {
		y := newStory(t)
		y.late = "referral"
		require.Equal(t, register.Moved{Nodes: to145.Encode()}, y.do("ask move", 1, 3, 4))
		require.Nil(t, y.do(request, 2))
		require.Equal(t, register.Elsewhere{}, y.do("fire", 2, 3), request)
	}
}

// TestScenarioP18_ANewNodeDoesNotCountBeforeItHasTheState loses the state on its way.
// The new nodes neither serve nor promise, and the old ones keep it. So the register
// outlives the node that has moved it.
func TestScenarioP18_ANewNodeDoesNotCountBeforeItHasTheState(t *testing.T) {
	y := newStory(t)
	y.late = "handover"
	require.Nil(t, y.do("ask move", 1, 2, 3, 4, 5))
	for _, id := range []machine.NodeID{4, 5} {
		require.ErrorIs(t, y.node(id).Check(register.Read{}), register.ErrElsewhere)
		storage := y.node(id).Acceptor()
		require.Zero(t, storage.Promised())
	}
	y.late = ""
	require.Equal(t, register.Elsewhere{}, y.do("ask read", 2, 1))
	require.True(t, y.node(2).Stores())

	y.do("crash", 1)
	require.Equal(t, register.Elsewhere{}, y.do("ask read", 2, 3, 4))
	require.Equal(t, register.Value{Value: "k"}, y.do("ask read", 4, 5))
}

// TestScenarioP08_WhoHasLeftDoesNotVote: node 3 has a ballot from before the move, which
// node 2 has promised.
func TestScenarioP08_WhoHasLeftDoesNotVote(t *testing.T) {
	y := newStory(t)
	y.do("ask change", 3, 2)
	y.do("ask move", 1, 2)
	require.Equal(t, register.Moved{Nodes: to145.Encode()}, y.do("fire", 1, 2, 4))
	require.False(t, y.node(2).Stores())
	require.Equal(t, register.Elsewhere{}, y.do("ask write", 3, 2))
	require.False(t, y.node(3).Stores())
}

// TestScenarioP19_ARegisterIsDeletedAfterAMove: node 3 has missed both. The others do not
// wait for it, and it cannot bring the value back.
func TestScenarioP19_ARegisterIsDeletedAfterAMove(t *testing.T) {
	y := newStory(t)
	y.do("ask move", 1, 2, 4)
	require.Equal(t, register.Deleted{}, y.do("ask delete", 4, 1, 2, 5))
	require.Equal(t, []paxos.Standing{paxos.Silent, paxos.Silent, paxos.Voting, paxos.Silent, paxos.Silent}, standings(y.w))
	require.Nil(t, y.do("ask read", 3, 1, 2, 4, 5))
}

// TestAWriteMovesWithTheRegister: node 3 does not hear that its write has taken effect
// before the register leaves it.
func TestAWriteMovesWithTheRegister(t *testing.T) {
	y := newStory(t)
	y.do("ask change", 3, 1, 2)
	y.late = "accepted"
	require.Nil(t, y.do("ask write", 3, 2))
	y.late = ""
	y.do("ask move", 1, 2, 4)
	require.Equal(t, register.Written{}, y.do("fire", 3, 2))
}

// TestANodeThatStaysFindsTheOthers: node 3 has missed the move. Of the nodes that it
// knows it reaches only one, which has given up the value.
func TestANodeThatStaysFindsTheOthers(t *testing.T) {
	y := newStory(t)
	require.Equal(t, register.Moved{Nodes: to235.Encode()}, y.do("ask move", 2, 1, 5))
	require.Equal(t, register.Value{Value: "k"}, y.do("ask read", 3, 1, 5))
}

func TestAMoveWithoutNodesIsAccepted(t *testing.T) {
	require.NoError(t, newStory(t).node(1).Check(register.Move{}))
}

func TestMovesThatAreRefused(t *testing.T) {
	n := newStory(t).node(1)
	require.ErrorContains(t, n.Check(register.Move{Nodes: to235.Encode()}), "node 1 is not among [2 3 5]: move the register from a node that stays")
	require.ErrorContains(t, n.Check(register.Move{Nodes: "x"}), "quorum: decode")
}
