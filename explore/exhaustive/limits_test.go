package exhaustive_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/machine"
)

// grid is a system of several nodes that count to most, each for itself:
// (most+1)^nodes worlds.
func grid(nodes, most int) *explore.System {
	sys := counter(most, add)
	sys.Nodes = nil
	var w wishes
	for id := range machine.NodeID(nodes) {
		sys.Nodes = append(sys.Nodes, id)
		w = append(w, explore.Offer{Node: id, Request: machine.Request{ID: 1, Op: token(1)}})
	}
	sys.Ghost = w
	return sys
}

func TestLimitsAreSaid(t *testing.T) {
	for _, workers := range []int{1, 3} {
		t.Run(fmt.Sprint(workers), func(t *testing.T) {
			found, err := exhaustive.Check(ctx, grid(3, 9), exhaustive.Options{Workers: workers, MaxDepth: 4})
			require.NoError(t, err)
			require.Equal(t, "depth 4", found.Limit)
			require.False(t, found.Complete)
			require.Equal(t, 4, found.Depth)
			require.Equal(t, uint64(1+3+6+10), found.Distinct)
			require.Equal(t, uint64(1+3*(1+3+6)), found.Generated)

			found, err = exhaustive.Check(ctx, grid(3, 9), exhaustive.Options{Workers: workers, MaxWorlds: 12})
			require.NoError(t, err)
			require.Equal(t, "12 states", found.Limit)
			require.False(t, found.Complete)
			require.Equal(t, uint64(1+3+6+10), found.Distinct)
		})
	}
}

func TestWorldsOfTheLastLevelAreChecked(t *testing.T) {
	sys := counter(100, add, 1)
	sys.Properties = []explore.Property{{Name: "less", Kind: explore.Always, Holds: less(5)}}
	require.NotNil(t, violation(t, sys, exhaustive.Options{MaxDepth: 6}))
	require.Nil(t, violation(t, sys, exhaustive.Options{MaxDepth: 5}))
}

func TestSearchEndsWithItsContext(t *testing.T) {
	for _, workers := range []int{1, 4} {
		canceled, cancel := context.WithCancel(ctx)
		sys := grid(3, 200)
		var asked atomic.Int64
		sys.Properties = []explore.Property{{Name: "less", Kind: explore.Always, Holds: func(*explore.World) error {
			if asked.Add(1) == 20_000 {
				cancel()
			}
			return nil
		}}}
		found, err := exhaustive.Check(canceled, sys, exhaustive.Options{Workers: workers})
		require.NoError(t, err)
		require.False(t, found.Complete)
		require.Equal(t, "canceled: context canceled", found.Limit)
		require.Nil(t, found.Violation)
		require.GreaterOrEqual(t, found.Distinct, uint64(19_000))
		require.Less(t, found.Distinct, uint64(2_000_000))
		require.GreaterOrEqual(t, found.Generated, found.Distinct)
	}
}

// TestViolationIsShownEvenIfTheContextEnds lets the context end as the
// violation is found.
func TestViolationIsShownEvenIfTheContextEnds(t *testing.T) {
	canceled, cancel := context.WithCancel(ctx)
	sys := counter(50, add, 1)
	sys.Properties = []explore.Property{{Name: "less", Kind: explore.Always, Holds: func(w *explore.World) error {
		err := less(30)(w)
		if err != nil {
			cancel()
		}
		return err
	}}}
	found, err := exhaustive.Check(canceled, sys, exhaustive.Options{})
	require.NoError(t, err)
	require.NotNil(t, found.Violation)
	require.Len(t, found.Violation.Run.Transitions, 30)
}

func TestFilesThatCannotBeWrittenAreAnError(t *testing.T) {
	_, err := exhaustive.Check(ctx, grid(3, 19), exhaustive.Options{Memory: 1, Dir: filepath.Join(t.TempDir(), "none")})
	require.ErrorContains(t, err, "cannot create a spill file")
	require.ErrorIs(t, err, os.ErrNotExist)
}

func TestPanicsOfTheSystemAreErrors(t *testing.T) {
	sys := grid(2, 5)
	sys.Properties = []explore.Property{{Name: "broken", Kind: explore.Always, Holds: func(w *explore.World) error {
		if number(w) == 3 {
			panic("no number")
		}
		return nil
	}}}
	_, err := exhaustive.Check(ctx, sys, exhaustive.Options{Workers: 2})
	require.ErrorContains(t, err, "a function of the system panics: no number")
}

// TestImpureSystemsAreFound checks that a run that cannot be repeated is an
// error, not a violation.
func TestImpureSystemsAreFound(t *testing.T) {
	sys := counter(20, add, 1)
	calls := 0
	sys.Properties = []explore.Property{{Name: "once", Kind: explore.Always, Holds: func(*explore.World) error {
		if calls++; calls == 5 {
			return errors.New("the fifth call")
		}
		return nil
	}}}
	_, err := exhaustive.Check(ctx, sys, exhaustive.Options{Workers: 1})
	require.ErrorContains(t, err, "it is not a pure function of the state (the fifth call)")

	sys = counter(20, add, 1)
	step := sys.Protocol.(*puppet).step
	moody := 0
	sys.Protocol.(*puppet).step = func(n int, in machine.Input, out *machine.Output) int {
		if moody++; moody > 12 && n == 2 {
			out.Action = "Moody"
			return 19
		}
		return step(n, in, out)
	}
	sys.Properties = []explore.Property{{Name: "less", Kind: explore.Always, Holds: less(10)}}
	_, err = exhaustive.Check(ctx, sys, exhaustive.Options{Workers: 1})
	require.ErrorContains(t, err, "a function of the system is not pure")
}

func TestOptionsAreValidated(t *testing.T) {
	sys := &explore.System{Nodes: []machine.NodeID{1, 1}, Properties: []explore.Property{{Name: "empty"}}}
	_, err := exhaustive.Check(ctx, sys, exhaustive.Options{
		Workers: -1, MaxDepth: -1, MaxGraph: -1, Memory: -1, Interval: -1, Spec: byOne{},
	})
	for _, wrong := range []string{
		"no protocol", "no ghost", "Workers", "MaxDepth", "MaxGraph", "Memory", "Interval", "no Abstraction",
		"a node twice", "property empty has no Holds",
	} {
		require.ErrorContains(t, err, wrong)
	}
	_, err = exhaustive.Check(ctx, &explore.System{}, exhaustive.Options{})
	require.ErrorContains(t, err, "no nodes")
	sys = grid(2, 2)
	sys.Properties = eventually(3)
	_, err = exhaustive.Check(ctx, sys, exhaustive.Options{Symmetry: &exhaustive.Symmetry{}})
	require.ErrorContains(t, err, "which cannot be combined with Symmetry")
}
