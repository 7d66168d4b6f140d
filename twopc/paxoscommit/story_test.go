package paxoscommit_test

import (
	"fmt"
	"regexp"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit"
	"github.com/tenet-go/tenet/twopc/paxoscommit/paxoscommittest"
)

type ids = []machine.NodeID

// first is the first transaction of node 1.
var first = twopc.Txn{Coordinator: 1, Epoch: 1, Number: 1}

// story is one schedule of a system. Its properties are checked after each
// step. Events are named by patterns of their strings.
type story struct {
	*testing.T
	system *explore.System
	world  *explore.World
	flying []explore.Event // deliveries that have not happened since the last send
	said   []string        // the answers and commands, as in "2: abort 1/1.1"
}

func tell(t *testing.T, s *explore.System, err error) *story {
	require.NoError(t, err)
	w, _ := s.Initial()
	return &story{T: t, system: s, world: w}
}

// asked returns the story of six nodes, in which node 1 has just been asked to
// commit at 2 and 3. The acceptors are 4, 5 and 6.
func asked(t *testing.T) *story {
	s := enlisted(t)
	s.do("ask commit")
	return s
}

func enlisted(t *testing.T) *story {
	system, err := paxoscommittest.System(paxoscommittest.Config{
		Nodes: 6, Acceptors: ids{4, 5, 6}, Scopes: [][]machine.NodeID{{2, 3}, {2}}, Forget: true, Resolvers: ids{1, 2, 3, 4}, Crashes: 9,
	})
	s := tell(t, system, err)
	s.do("ask begin", "persist 1", "ask enlist .* at 2", "ask enlist .* at 3")
	return s
}

// inDoubt continues until all have voted. No vote has arrived.
func inDoubt(t *testing.T) *story {
	s := asked(t)
	s.settle("deliver vote")
	return s
}

func matches(e explore.Event, patterns ...string) bool {
	name := e.String()
	return slices.ContainsFunc(patterns, func(p string) bool { return compiled(p).MatchString(name) })
}

var patterns = map[string]*regexp.Regexp{}

func compiled(p string) *regexp.Regexp {
	if patterns[p] == nil {
		patterns[p] = regexp.MustCompile(p)
	}
	return patterns[p]
}

// do lets the first possible event of each pattern happen. It may be refused.
func (s *story) do(patterns ...string) {
	s.Helper()
	for _, p := range patterns {
		events := s.system.Candidates(s.world)
		at := slices.IndexFunc(events, func(e explore.Event) bool { return matches(e, p) })
		require.GreaterOrEqual(s, at, 0, "%q is not among %v", p, events)
		s.happen(events[at])
	}
}

func (s *story) happen(e explore.Event) {
	s.Helper()
	if e.Kind == explore.Deliver {
		s.lose("^" + regexp.QuoteMeta(e.String()) + "$")
	}
	step, accepted := s.system.Try(s.world, e)
	if !accepted {
		return
	}
	s.Log(step.Step)
	require.NoError(s, step.Err)
	s.world = step.World
	property, why := s.system.Broken(s.world)
	require.NoError(s, why, property)
	for _, sent := range step.Sends {
		s.flying = append(s.flying, explore.Event{Kind: explore.Deliver, Node: sent.To, Envelope: sent})
	}
	for _, r := range step.Replies {
		s.said = append(s.said, fmt.Sprintf("%d: %v", e.Node, r.Result))
	}
	for _, a := range step.Applies {
		s.said = append(s.said, fmt.Sprintf("%d: %v", e.Node, a.Command))
	}
}

// lose loses messages. The network keeps copies, which do can deliver.
func (s *story) lose(patterns ...string) {
	s.flying = slices.DeleteFunc(s.flying, func(e explore.Event) bool { return matches(e, patterns...) })
}

// settle lets disks write and messages arrive, except those of the patterns,
// until nothing is left. No timer fires.
func (s *story) settle(except ...string) {
	s.Helper()
	for range 1000 {
		var events []explore.Event
		for _, n := range s.world.Nodes {
			if len(n.Unsynced) > 0 {
				events = append(events, explore.Event{Kind: explore.Persist, Node: n.ID})
			}
		}
		events = append(events, s.flying...)
		at := slices.IndexFunc(events, func(e explore.Event) bool { return s.node(e.Node).Up() && !matches(e, except...) })
		if at < 0 {
			return
		}
		s.happen(events[at])
	}
	s.Fatal("the nodes do not come to rest")
}

// takeOver fires a node's retry timer, and settles.
func (s *story) takeOver(id machine.NodeID, except ...string) {
	s.Helper()
	s.do(fmt.Sprintf("fire retry .* at %d", id))
	s.settle(except...)
}

// sweep lets the acceptors 4, 5 and 6 ask for the horizon.
func (s *story) sweep(except ...string) {
	s.Helper()
	s.do("fire horizon .* at 4", "fire horizon .* at 5", "fire horizon .* at 6")
	s.settle(except...)
}

func (s *story) node(id machine.NodeID) *explore.Node { return s.world.Nodes[s.system.Place(id)] }

func (s *story) machine(id machine.NodeID) *paxoscommit.Node {
	return s.node(id).Machine.(*paxoscommit.Node)
}

// requireBranches requires the state of the first transaction at some nodes.
func (s *story) requireBranches(want twopc.BranchState, at ...machine.NodeID) {
	s.Helper()
	for _, id := range at {
		require.Equal(s, want.String(), s.machine(id).State(first).String(), "node %d", id)
	}
}
