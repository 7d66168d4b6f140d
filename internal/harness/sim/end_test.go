//go:build extended

package sim

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/internal/sched"
)

// brokenIf is a system whose calls fail at a node while a condition holds. starts counts
// the starts of that node.
func brokenIf(broken func(w *World, p *Process, starts int) bool) *System {
	return &System{Name: "toy", New: func(w *World) Service {
		starts := map[*Machine]int{}
		node := func(p *Process) error {
			starts[p.Machine]++
			p.Work(func(context.Context) error {
				if broken(w, p, starts[p.Machine]) {
					return errors.New("it is broken")
				}
				return nil
			})
			<-sched.Wait(p.Scheduler, p.Stopping.Done())
			return nil
		}
		return Service{Node: node, Grow: func() { w.AddMachine() }}
	}}
}

func TestARunWithoutFaultsFindsHarmThatComesLater(t *testing.T) {
	plan := Plan{Duration: time.Second}
	for name, broken := range map[string]func(*World, *Process, int) bool{
		"after a timer":   func(w *World, _ *Process, _ int) bool { return w.Elapsed() > service.SecondTimers },
		"after a restart": func(_ *World, _ *Process, starts int) bool { return starts > 1 },
		"at a new node":   func(_ *World, p *Process, _ int) bool { return p.Machine.ID > 3 },
	} {
		v := brokenIf(broken).Run(plan, nil).Violation
		require.NotNil(t, v, name)
		require.ErrorContains(t, v, "it is broken", name)
	}
	require.Nil(t, brokenIf(func(*World, *Process, int) bool { return false }).Run(plan, nil).Violation)
}

func TestSomeRunsWaitForTheTimersOfMinutes(t *testing.T) {
	s := brokenIf(func(w *World, _ *Process, _ int) bool { return w.Elapsed() > service.MinuteTimers })
	found := 0
	for seed := range uint64(600) {
		if s.Run(Plan{Seed: seed, Duration: time.Second}, nil).Violation != nil {
			found++
		}
	}
	require.Positive(t, found)
	require.Less(t, found, 20)
}
