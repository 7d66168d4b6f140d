//go:build extended

package detectortest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence/evidencetest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestRungs(t *testing.T) {
	sample.Deep(t)
	evidencetest.Rungs(t, Evidence())
}

// TestNoReturnFails: the property is violated by a step from the later state of a
// node to an earlier one.
func TestNoReturnFails(t *testing.T) {
	s, err := System(Config{Nodes: 2, Until: 3})
	require.NoError(t, err)
	w, _ := s.Initial()
	do := func(e explore.Event) *explore.Step {
		next, err := s.Do(w, e)
		require.NoError(t, err)
		w = next.World
		return next.Step
	}
	do(explore.Event{Kind: explore.Persist, Node: 1})
	for range 2 {
		do(explore.Event{Kind: explore.Tick, Node: 1})
		do(explore.Event{Kind: explore.Fire, Node: 1, Timer: detector.ProbeTimer{}})
	}
	accused := w.Nodes[0]
	property, _ := s.Broken(w)
	require.Empty(t, property)
	first, _ := s.Initial()
	back := &explore.Step{Event: explore.Event{Kind: explore.Fire, Node: 1}, Before: accused, After: first.Nodes[0]}
	w.Ghost = w.Ghost.Observe(back)
	property, why := s.Broken(w)
	require.Equal(t, NoReturn, property)
	require.ErrorContains(t, why, "node 1 thought that 2 is suspect in 1.0, and now that 2 is alive in 1.0")
}

// TestPropertiesFindPlantedBugs: each property is violated by a bug that was
// planted for it, and holds without the bug. No input makes a machine return to
// what is older: see TestNoReturnFails.
func TestPropertiesFindPlantedBugs(t *testing.T) {
	evidencetest.Planted(t, Evidence(), "testdata/planted", NoReturn)
}
