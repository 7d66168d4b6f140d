//go:build extended

package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/diagram"
	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestPictures(t *testing.T) {
	dir := t.TempDir()
	for _, c := range []struct {
		args       string
		code       int
		page, errs string
	}{
		{"explore raft --planted the-answer-goes-to-another-request --keep DIR/s --page DIR/p", exitViolated, "tenet replay ", "page: "},
		{"replay DIR/s --page DIR/p", exitViolated, "verdict violated", "page: "},
		{"replay DIR/s --page DIR/missing/p", exitViolated, "", "--page: open "},
		{"simulate twopc --events 10 --page DIR/p", exitHolds, "", "no counterexample to draw"},
		{"simulate cluster --seed 2 --set nodes=1 --page DIR/p", exitHolds, `"kind":"client"`, "page: "},
		{"spec check ../../docs/pictures/Retry.tla --page DIR/p", 13, "repeat forever.", "page: "},
		{"spec check ../../docs/pictures/Retry.tla --page DIR/missing/p", 13, "", "--page: open "},
		{"spec check ../../docs/pictures/Retry.tla --engine tlc --page DIR/p", exitUsage, "", "--page needs --engine go"},
		{"explore twopc --listen 127.0.0.1:0", exitUsage, "", "--listen needs --serve"},
		{"explore twopc --serve --listen 8080", exitUsage, "", "needs a loopback address"},
	} {
		require.NoError(t, os.RemoveAll(filepath.Join(dir, "p")))
		args := strings.Fields(c.args)
		for i := range args {
			args[i] = strings.Replace(args[i], "DIR", dir, 1)
		}
		code, _, errs := tenet(t, "", args...)
		require.Equal(t, c.code, code, "%s: %s", c.args, errs)
		require.Contains(t, errs, c.errs, c.args)
		page, err := os.ReadFile(filepath.Join(dir, "p"))
		require.Equal(t, c.page != "", err == nil, c.args)
		require.Contains(t, string(page), c.page, c.args)
	}
}

func TestPicturesDoNotChangeClusterRuns(t *testing.T) {
	sample.Deep(t)
	for _, s := range systems.All() {
		plan := s.Draw(2)
		if s.Name != "bft" { // it needs four
			plan.Settings["nodes"] = "3"
		}
		d, drawn := s.Diagram(plan)
		require.Equal(t, s.Run(plan, nil), drawn, s.Name)
		require.LessOrEqual(t, len(d.Steps), diagram.MaxSteps, s.Name)
		delivered := 0
		for _, a := range d.Arrows {
			if a.Fate == diagram.Delivered {
				require.Less(t, a.Sent, a.Ended, s.Name)
				require.Equal(t, a.To, d.Steps[a.Ended].Lane, s.Name)
				delivered++
			}
		}
		require.Positive(t, delivered, s.Name)
	}
}

// The run is longer than the window, so it has states from before that too.
func TestAPictureDescribesEachStateThatItShows(t *testing.T) {
	all := systems.All()
	s := all[slices.IndexFunc(all, func(s *sim.System) bool { return s.Name == "causal" })]
	plan := s.Draw(2)
	plan.Settings["nodes"] = "3"
	d, _ := s.Diagram(plan)

	beforeWindow := 0
	for _, step := range d.Steps {
		for _, state := range step.States {
			require.NotEmpty(t, state.Lines, "%s at %s", state.Name, step.Label)
		}
		if step.Label == "…" {
			beforeWindow = len(step.States)
		}
	}
	require.Positive(t, beforeWindow)
}
