package recovery_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/internal/check/protocols/logmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/recovery/recoverytest"
	"github.com/tenet-go/tenet/recovery/vr"
	"github.com/tenet-go/tenet/rsm/replog"
)

// story drives three machines event by event, and checks the safety properties after
// each.
type story struct {
	t               *testing.T
	system          *explore.System
	world           *explore.World
	commands, reads machine.RequestID
	// applied has what each application was given since its start, and answers the
	// answers to reads.
	applied map[machine.NodeID][]string
	answers []replog.Answer
}

const storyCommands = 4

var disk = recoverytest.Disk

func tell(t *testing.T, strategy vr.Strategy, committed []string, disks ...[]machine.Record) *story {
	system, err := recoverytest.Config{
		Strategy: strategy, Nodes: 3, Commands: storyCommands, Reads: 6, Crashes: 3, Until: 100, Disks: disks, Committed: committed,
	}.System()
	require.NoError(t, err)
	system.Guard, system.Network = nil, explore.Once
	world, _ := system.Initial()
	return &story{t: t, system: system, world: world, applied: map[machine.NodeID][]string{}}
}

// try lets an event happen, and reports false if it is refused.
func (s *story) try(e explore.Event) bool {
	next, ok := s.system.Try(s.world, e)
	if !ok {
		return false
	}
	s.t.Log(next.Step)
	require.NoError(s.t, next.Step.Err)
	s.world = next.World
	for _, p := range s.system.Properties {
		if p.Kind == explore.Always {
			require.NoError(s.t, p.Holds(s.world), p.Name)
		}
	}
	for _, a := range next.Step.Applies {
		s.applied[e.Node] = append(s.applied[e.Node], a.Command.(vr.Execute).Entries...)
	}
	for _, r := range next.Step.Replies {
		if r.ID > storyCommands {
			s.answers = append(s.answers, r.Result.(vr.Result).Answer())
		}
	}
	return true
}

func (s *story) do(e explore.Event) { require.True(s.t, s.try(e), "%v is refused", e) }

func (s *story) ask(at machine.NodeID, id machine.RequestID, op machine.Op) {
	s.do(explore.Event{Kind: explore.Ask, Node: at, Request: machine.Request{ID: id, Op: op}})
	s.try(explore.Event{Kind: explore.Flush, Node: at})
}

func (s *story) log() replog.Protocol { return s.system.Protocol.(replog.Protocol) }

func (s *story) state(id machine.NodeID) replog.State {
	return s.world.Nodes[id-1].Machine.(replog.Node).State()
}

// begin begins a view. The nodes take turns: node 1 has the views 1, 4, 7...
func (s *story) begin(view uint64, chain ...machine.NodeID) {
	s.ask(machine.NodeID((view-1)%3+1), 100, vr.ChangeView{View: view, Chain: chain})
}

// propose proposes the next command: "1", "2"...
func (s *story) propose(at machine.NodeID) {
	s.commands++
	s.ask(at, s.commands, s.log().Propose(logmodel.Data(int(s.commands))))
}

// read asks for a read, and reports whether it is answered without a message.
func (s *story) read(at machine.NodeID) bool {
	s.reads, s.answers = s.reads+1, nil
	s.ask(at, storyCommands+s.reads, s.log().ReadIndex())
	return len(s.answers) > 0
}

func (s *story) fire(at machine.NodeID, t vr.Timer) {
	s.do(explore.Event{Kind: explore.Fire, Node: at, Timer: t})
}

func (s *story) tick(nodes ...machine.NodeID) {
	for _, id := range nodes {
		s.do(explore.Event{Kind: explore.Tick, Node: id})
	}
}

// restart crashes a node, which loses all records in flight, and starts it.
func (s *story) restart(id machine.NodeID) {
	delete(s.applied, id)
	s.do(explore.Event{Kind: explore.Crash, Node: id})
	s.do(explore.Event{Kind: explore.Recover, Node: id})
}

// hold says which events do not happen for now.
type hold func(explore.Event) bool

func node(id machine.NodeID) hold {
	return func(e explore.Event) bool { return e.Node == id || e.Envelope.From == id }
}

func diskOf(id machine.NodeID) hold {
	return func(e explore.Event) bool { return e.Kind == explore.Persist && e.Node == id }
}

func message[M machine.Message](e explore.Event) bool {
	_, is := e.Envelope.Message.(M)
	return is
}

// runBut lets messages arrive and disks write until only held events are left.
func (s *story) runBut(holds ...hold) {
	for range 1000 {
		if !slices.ContainsFunc(s.system.Candidates(s.world), func(e explore.Event) bool {
			byItself := e.Kind == explore.Deliver || e.Kind == explore.Persist || e.Kind == explore.Flush
			return byItself && !slices.ContainsFunc(holds, func(h hold) bool { return h(e) }) && s.try(e)
		}) {
			return
		}
	}
	s.t.Fatal("the nodes do not come to rest")
}

func (s *story) run() { s.runBut() }
