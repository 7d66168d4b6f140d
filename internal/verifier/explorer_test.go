package main

import (
	"flag"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/walk"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/prooftest"
	"github.com/tenet-go/tenet/internal/proof/replay"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/multipaxos/multipaxostest"
	"github.com/tenet-go/tenet/paxos/paxostest"
	"github.com/tenet-go/tenet/raft/rafttest"
	"github.com/tenet-go/tenet/twopc/twopctest"
)

var stepsPerAction = flag.Int("steps", 3, "the number of the explorer's steps to repeat for each action")

var protocols = map[string]func() *evidence.Protocol{
	"paxos": paxostest.Evidence, "twopc": twopctest.Evidence, "raft": rafttest.Evidence, "multipaxos": multipaxostest.Evidence,
}

// The verifier must prove that Step, for the arguments of a simulated step, ends
// with the machine and the output that the compiled code has.
func TestExplorersStepsAgreeWithCompiledCode(t *testing.T) {
	for _, core := range proof.Proved {
		if slices.Contains(proof.WithoutNodes, core) {
			continue // it has no Step
		}
		if core == "paxos/register" {
			continue // it decodes strings, which the verifier does not execute
		}
		t.Run(core, func(t *testing.T) {
			program := load(t, symbolic.Source{Package: "./" + core, Plain: true})
			steps := observe(t, protocols[core]())
			for _, o := range steps.observed {
				failures, err := program.Repeat(t.Context(), o)
				require.NoError(t, err)
				require.Empty(t, failures, "%v", o.Before)
			}
			t.Logf("%d steps of %d actions", len(steps.observed), len(steps.seen))
			require.Greater(t, len(steps.seen), 5)

			wrong := steps.observed[0]
			wrong.After = slices.Concat(wrong.After[:2], wrong.Before[2:]) // no output
			failures, err := program.Repeat(t.Context(), wrong)
			require.NoError(t, err)
			require.Len(t, failures, 1)
			require.Equal(t, "out.Action is as in the compiled code", failures[0].Name)
		})
	}
}

func observe(t *testing.T, p *evidence.Protocol) *sampler {
	t.Helper()
	s := &sampler{seen: map[machine.Action]int{}}
	_, err := walk.Many(t.Context(), func() *explore.System {
		system, err := p.SimulatedSystem()
		require.NoError(t, err)
		system.Monitor, system.Properties = s, nil
		return system
	}, walk.Options{Runs: 10 * *stepsPerAction, Workers: 1, Events: 300, Timing: p.Simulated.Timing, AskEvery: p.Simulated.AskEvery})
	require.NoError(t, err)
	return s
}

// sampler is an explore.Monitor that keeps some steps of each action.
type sampler struct {
	seen     map[machine.Action]int
	observed []symbolic.Observation
}

func (s *sampler) Start(*explore.World) (explore.MonitorState, error) { return s, nil }

func (s *sampler) Remembering() explore.Monitor { return s }

func (s *sampler) Step(_ explore.MonitorState, step *explore.Step) (explore.MonitorState, error) {
	const every = 7 // consecutive steps are much alike
	in := prooftest.Input(step)
	if in == nil || step.Action == explore.Refuse {
		return s, nil
	}
	n := s.seen[step.Action]
	if s.seen[step.Action]++; n%every != 0 || n/every >= *stepsPerAction {
		return s, nil
	}
	m, out := step.Before.Innermost().Clone(), &machine.Output{}
	values := func() []*replay.Value {
		return []*replay.Value{replay.Of(reflect.ValueOf(&m).Elem()), replay.Of(reflect.ValueOf(&in).Elem()), replay.Of(reflect.ValueOf(out))}
	}
	before := values()
	m.Step(in, out)
	s.observed = append(s.observed, symbolic.Observation{Method: "Step", Before: before, After: values()})
	return s, nil
}
