package multipaxos_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/protocols/multipaxosmodel"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos"
	"github.com/tenet-go/tenet/rsm/replog"
)

// story runs a transcript. Its commands:
//
//	system nodes=3 [phase2=1] [founders=1] [lost=3] [change=(1,2)] [entries=1] [apart=1] [unsafe]
//	do
//	settle [at=(1,2)] [quiet]
//	tick times=3 [at=(1,2)]
//	broken
//	lose [at=(1,2)]
//	expect at=(1,2)
//
// The lines below "do" are the beginnings of events, which happen one after the
// other. A * stands for any text. The output has each event and its effects, or says that
// the node refuses it. With settle, nodes write, flush and exchange messages until
// nothing is left to do; the output has the names of the steps, and what the
// application is told. With lose, messages to these nodes are lost. The lines below
// "expect" must be in the description of each of the nodes, even if the transcript
// is written again. After each step, all properties are checked. In a system that is
// unsafe, "broken" has those that do not hold in the lines below it. With apart, there
// are leases of 3 ticks less a drift of 2, and clocks differ by so many ticks.
type story struct {
	system *explore.System
	world  *explore.World
	unsafe bool
}

func (s *story) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	var out strings.Builder
	switch d.Cmd {
	case "system":
		s.begin(t, d)
	case "do":
		for line := range strings.Lines(d.Input) {
			s.do(t, d.Pos, strings.TrimSpace(line), &out)
		}
	case "settle":
		for s.settle(t, d, &out) {
		}
	case "tick":
		var times int
		d.ScanArgs(t, "times", &times)
		for range times {
			for _, i := range s.places(t, d) {
				s.do(t, d.Pos, fmt.Sprintf("tick*%d", i+1), &strings.Builder{})
			}
		}
	case "broken":
		var broken []string
		for _, p := range s.system.Properties {
			if err := p.Holds(s.world); p.Kind == explore.Always && err != nil {
				broken = append(broken, p.Name)
				fmt.Fprintln(&out, err)
			}
		}
		require.Equal(t, d.Input, strings.Join(broken, "\n"), d.Pos)
	case "lose":
		for s.lose(t, d) {
		}
	case "expect":
		for _, i := range s.places(t, d) {
			for line := range strings.Lines(d.Input) {
				require.Contains(t, strings.Join(schedule.Describe(s.world.Nodes[i]), "\n"), strings.TrimSpace(line), d.Pos)
			}
		}
	default:
		require.Fail(t, "no such command", d.Pos)
	}
	return out.String()
}

func (s *story) begin(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	var nodes int
	d.ScanArgs(t, "nodes", &nodes)
	founders := nodes
	d.MaybeScanArgs(t, "founders", &founders)
	phase2 := founders/2 + 1
	d.MaybeScanArgs(t, "phase2", &phase2)
	var all []machine.NodeID
	for i := range nodes {
		all = append(all, machine.NodeID(i+1))
	}
	c := multipaxosmodel.Config{
		Nodes: nodes, Founders: founders, Phase1: founders + 1 - phase2, Phase2: phase2, MaxRound: 9, Heartbeats: true, LeaderTimeouts: true, QuorumTimeouts: true,
		Commands: 3, Reads: 1, MaxReadRounds: 9, Snapshotting: all, Network: explore.Once, Crashes: 9,
		Transferring: all, Lost: nodesOf(t, d, "lost"),
	}
	if voters := nodesOf(t, d, "change"); voters != nil {
		c.Changes = []multipaxos.Change{{Members: replog.Voters(voters...)}}
	}
	d.MaybeScanArgs(t, "entries", &c.MaxEntries)
	if d.MaybeScanArgs(t, "apart", &c.ClocksApart) {
		c.Lease, c.Drift, c.MaxClock = 3, 2, 99
	}
	s.unsafe = d.HasArg("unsafe")
	var err error
	s.system, err = multipaxosmodel.System(c)
	require.NoError(t, err, d.Pos)
	s.world, _ = s.system.Initial()
}

func nodesOf(t *testing.T, d *datadriven.TestData, key string) (ids []machine.NodeID) {
	t.Helper()
	var numbers []int
	d.MaybeScanArgs(t, key, &numbers)
	for _, n := range numbers {
		ids = append(ids, machine.NodeID(n))
	}
	return ids
}

// places returns the nodes that a command names, or all, as places in the world.
func (s *story) places(t *testing.T, d *datadriven.TestData) (places []int) {
	t.Helper()
	for i, n := range s.world.Nodes {
		if !d.HasArg("at") {
			places = append(places, i)
		}
		for _, arg := range d.CmdArgs {
			for _, value := range arg.Vals {
				if arg.Key == "at" && value == fmt.Sprint(n.ID) {
					places = append(places, i)
				}
			}
		}
	}
	require.NotEmpty(t, places, d.Pos)
	return places
}

// do lets the one event happen that a line describes.
func (s *story) do(t *testing.T, pos, line string, out *strings.Builder) {
	t.Helper()
	pattern := regexp.MustCompile("^" + strings.ReplaceAll(regexp.QuoteMeta(line), `\*`, ".*"))
	var matching []explore.Event
	var names []string
	for _, e := range s.system.Candidates(s.world) {
		name := e.String()
		names = append(names, name)
		if pattern.MatchString(name) {
			matching = append(matching, e)
		}
	}
	require.Len(t, matching, 1, "%s: %q, expected one of\n%s", pos, line, strings.Join(names, "\n"))
	next, ok := s.system.Try(s.world, matching[0])
	if !ok || next.Action == explore.Refuse {
		out.WriteString("refused: " + matching[0].String() + "\n")
		return
	}
	s.step(t, next)
	var step strings.Builder
	require.NoError(t, schedule.Transcript(&step, &explore.Run{Transitions: []explore.Transition{next}}))
	out.WriteString(strings.TrimPrefix(step.String(), "  1. "))
}

func (s *story) step(t *testing.T, next explore.Transition) {
	t.Helper()
	require.NoError(t, next.Err)
	if !s.unsafe {
		property, why := s.system.Broken(next.World)
		require.NoError(t, why, property)
	}
	s.world = next.World
}

// settle lets the next thing happen that these nodes do on their own. The network
// is faster than disks.
func (s *story) settle(t *testing.T, d *datadriven.TestData, out *strings.Builder) bool {
	t.Helper()
	for _, kind := range []explore.EventKind{explore.Flush, explore.Deliver, explore.Persist} {
		for _, i := range s.places(t, d) {
			for _, e := range s.world.Nodes[i].Candidates(s.world.Inboxes[i], nil) {
				if e.Kind != kind || kind == explore.Deliver && !s.among(t, d, e) {
					continue
				}
				next, ok := s.system.Try(s.world, e)
				if !ok {
					continue
				}
				s.step(t, next)
				if next.Action != explore.Refuse && !d.HasArg("quiet") {
					fmt.Fprintln(out, next.Step)
				}
				for _, a := range next.Applies {
					fmt.Fprintf(out, "  %v\n", a.Command)
				}
				for _, r := range next.Replies {
					fmt.Fprintf(out, "  request %d: %v\n", r.ID, r.Result)
				}
				return true
			}
		}
	}
	return false
}

// among reports whether a message comes from one of the nodes of a command.
func (s *story) among(t *testing.T, d *datadriven.TestData, e explore.Event) bool {
	t.Helper()
	for _, i := range s.places(t, d) {
		if s.world.Nodes[i].ID == e.Envelope.From {
			return true
		}
	}
	return false
}

// lose loses a message to these nodes.
func (s *story) lose(t *testing.T, d *datadriven.TestData) bool {
	t.Helper()
	for _, i := range s.places(t, d) {
		if inbox := s.world.Inboxes[i]; inbox.Len() > 0 {
			next, _ := s.system.Try(s.world, explore.Event{Kind: explore.Drop, Node: s.world.Nodes[i].ID, Envelope: inbox.At(0)})
			s.step(t, next)
			return true
		}
	}
	return false
}
