//go:build extended

package rsm_test

import (
	"fmt"
	"os"
	"slices"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
	"github.com/tenet-go/tenet/rsm"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/value"
)

// TestCommandPathFollowsTheSpecification explores all states of a world. Each
// step must be a step of its action in spec/command/Command.tla, and the world
// must reach as many states as the model, and so the same ones.
func TestCommandPathFollowsTheSpecification(t *testing.T) {
	for _, c := range []struct {
		model  string
		bounds bounds
		deep   bool
		goals  []string
	}{
		{"MCRetry", bounds{1, 1, 2, 3, false}, false, []string{
			"CachedResult", "AppliedInNextSession", "NotAppliedAfterRetry", "UnknownAndApplied", "UnknownAndUncommitted", "ExpiredAfterApplied",
		}},
		{"MCWindow", bounds{2, 1, 1, 2, false}, false, nil},
		{"MCTwoCommands", bounds{2, 2, 2, 3, false}, true, []string{"AppliedOutOfOrder", "FreedBeforeApplied"}},
		{"MCDuplicates", bounds{1, 1, 1, 2, true}, true, []string{"~NotAppliedIsTrue"}},
	} {
		t.Run(c.model, func(t *testing.T) {
			if c.deep {
				sample.Deep(t)
			}
			model, err := tla.Load(os.DirFS("../spec/command"), c.model+".cfg")
			require.NoError(t, err)
			r, err := model.Check(t.Context(), check.Options{})
			require.NoError(t, err)
			require.Equal(t, check.OK, r.Verdict)
			require.EqualValues(t, r.Stats.Distinct, exploreWorlds(t, model, c.bounds))
			for _, goal := range c.goals {
				requireReachable(t, c.model, goal)
			}
		})
	}
}

// exploreWorlds returns how many states of the specification the code reaches.
func exploreWorlds(t *testing.T, model *tla.Model, b bounds) int {
	stepper, err := model.Stepper()
	require.NoError(t, err)
	first := &world{
		calls: slices.Repeat([]call{newCall}, b.commands),
		log:   newLog(rsm.Limits{Sessions: uint64(b.sessions), Outstanding: uint64(b.outstanding), Idle: 1}),
	}
	require.NoError(t, stepper.Initial(first.state()))
	states := map[value.Value]bool{first.state().Record(): true}
	for queue := []*world{first}; len(queue) > 0; queue[0], queue = nil, queue[1:] {
		w, before := queue[0], queue[0].state()
		try := func(action machine.Action, f func(*world) bool) {
			next := w.clone()
			if !f(next) {
				return
			}
			after := next.state()
			require.NoError(t, stepper.Step(action, before, after))
			if key := after.Record(); !states[key] {
				states[key], queue = true, append(queue, next)
			}
		}
		w.clientSteps(b, try)
		w.requestSteps(b, try)
		w.sessionSteps(try)
	}
	t.Logf("%d states, %d steps", len(states), stepper.Statistics().Steps)
	return len(states)
}

// requireReachable checks that the negation of a goal is not an invariant.
func requireReachable(t *testing.T, model, goal string) {
	spec, err := os.ReadFile("../spec/command/Command.tla")
	require.NoError(t, err)
	config, err := os.ReadFile("../spec/command/" + model + ".cfg")
	require.NoError(t, err)
	m, err := tla.Load(fstest.MapFS{
		"Command.tla": {Data: spec},
		"Goal.tla":    {Data: fmt.Appendf(nil, "---- MODULE Goal ----\nEXTENDS Command\nNever == ~(%s)\n====\n", goal)},
		"Goal.cfg":    {Data: append(config, "INVARIANT Never\n"...)},
	}, "Goal.cfg")
	require.NoError(t, err)
	r, err := m.Check(t.Context(), check.Options{})
	require.NoError(t, err)
	require.Equal(t, "Never", r.Property, "%s is not reachable", goal)
}
