package paxos_test

import (
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/schedule"
	"github.com/tenet-go/tenet/internal/check/protocols/paxosmodel"
	"github.com/tenet-go/tenet/machine"
)

// story runs a transcript. Its commands:
//
//	system acceptors=3 proposers=2 [clients=2] [crashes=1] [losing=1]
//	do
//
// Acceptors are the nodes from 1 on, proposers those after them. Client k asks the
// k-th proposer to propose "vk". The lines below "do" are the beginnings of events,
// which happen one after the other. The output has each event and its effects, or
// says that the machine refuses it. After each step, all properties are checked.
type story struct {
	system *explore.System
	world  *explore.World
}

func (s *story) run(t *testing.T, d *datadriven.TestData) string {
	t.Helper()
	if d.Cmd == "system" {
		s.begin(t, d)
		return "ready\n"
	}
	require.Equal(t, "do", d.Cmd, d.Pos)
	var out strings.Builder
	for line := range strings.Lines(d.Input) {
		s.step(t, d.Pos, strings.TrimSpace(line), &out)
	}
	return out.String()
}

func (s *story) begin(t *testing.T, d *datadriven.TestData) {
	t.Helper()
	var c paxosmodel.Config
	d.ScanArgs(t, "acceptors", &c.Acceptors)
	d.ScanArgs(t, "proposers", &c.Proposers)
	c.Clients = c.Proposers
	d.MaybeScanArgs(t, "clients", &c.Clients)
	d.MaybeScanArgs(t, "crashes", &c.Crashes)
	if d.HasArg("losing") {
		var acceptor uint64
		d.ScanArgs(t, "losing", &acceptor)
		c.Losing = []machine.NodeID{machine.NodeID(acceptor)}
	}
	var err error
	s.system, err = paxosmodel.System(c)
	require.NoError(t, err, d.Pos)
	s.world, _ = s.system.Initial()
}

// step lets the one event happen whose name begins like the line.
func (s *story) step(t *testing.T, pos, line string, out *strings.Builder) {
	t.Helper()
	var matching []explore.Event
	var names []string
	for _, e := range s.system.Candidates(s.world) {
		names = append(names, e.String())
		if strings.HasPrefix(e.String(), line) {
			matching = append(matching, e)
		}
	}
	require.Len(t, matching, 1, "%s: %q, expected the beginning of one of\n%s", pos, line, strings.Join(names, "\n"))
	next, err := s.system.Do(s.world, matching[0])
	if err != nil {
		out.WriteString("refused: " + matching[0].String() + "\n")
		return
	}
	require.NoError(t, next.Err, pos)
	property, why := s.system.Broken(next.World)
	require.NoError(t, why, "%s: %s", pos, property)
	s.world = next.World
	var step strings.Builder
	require.NoError(t, schedule.Transcript(&step, &explore.Run{Transitions: []explore.Transition{next}}))
	out.WriteString(strings.TrimPrefix(step.String(), "  1. "))
}
