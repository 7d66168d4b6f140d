package evidencetest

import (
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/picture"
	"github.com/tenet-go/tenet/explore/schedule"
)

var (
	keep   = flag.String("keep", "", "save a schedule that shows the bug of this name; the code must be built with that bug")
	keepIn = flag.String("keepin", "", "a pattern of the models that -keep searches, instead of those that are not deep")
)

// departsKey is the key of a header line that says at which event the code without
// the bug departs from the schedule, and why.
const departsKey = "departs"

// Kept replays the saved schedules in a directory on the correct code. Each
// schedule once exposed a bug. All properties must hold after each step, and
// each step must be enabled, up to the end or to the step that only the bug
// allows, which the header names. To save a schedule, build the test with the
// bug, whose patch is in the same directory:
//
//	go test -overlay bug.json ./raft/rafttest -run Kept -keep NAME -keepin MCSingle
func Kept(t *testing.T, p *evidence.Protocol, folder string) {
	if *keep != "" {
		keepSchedule(t, p, filepath.Join(folder, *keep+".schedule"))
		return
	}
	files, err := filepath.Glob(filepath.Join(folder, "*.schedule"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".schedule"), func(t *testing.T) { replay(t, p, file) })
	}
}

func replay(t *testing.T, p *evidence.Protocol, file string) {
	s, err := schedule.ReadFile(file)
	require.NoError(t, err)
	system, err := evidence.Named([]*evidence.Protocol{p}, s.Value(schedule.SystemKey))
	require.NoError(t, err)
	property := s.Value(schedule.PropertyKey)
	known := slices.ContainsFunc(system.Properties, func(p explore.Property) bool { return p.Name == property })
	require.True(t, known || property == explore.Contract, "there is no property %q", property)

	r, err := schedule.Replay(system, s, schedule.Strict, nil)
	picture.Log(t, system, r.Violation)
	require.Nil(t, r.Violation, "%v", r.Violation)
	if s.Value(departsKey) == "" {
		require.NoError(t, err, "if only the bug makes that event possible, say why in a header line %q", departsKey)
		return
	}
	var d *schedule.Divergence
	require.ErrorAs(t, err, &d)
	require.True(t, strings.HasPrefix(s.Value(departsKey), fmt.Sprintf("at event %d of %d, as ", d.Position, len(s.Entries))), "event %d: %v", d.Position, d)
	require.Greater(t, 2*d.Position, len(s.Entries))
}

// keepSchedule keeps the shortest schedule that violates a property, in the
// first model that has such a schedule.
func keepSchedule(t *testing.T, p *evidence.Protocol, path string) {
	for _, m := range p.Models {
		if wanted, err := regexp.MatchString(*keepIn, m.Name); err != nil || !wanted || (m.Deep || m.Reduced) && *keepIn == "" {
			continue
		}
		s, err := p.System("--model=" + m.Name)
		require.NoError(t, err)
		s.Properties = slices.DeleteFunc(s.Properties, func(p explore.Property) bool { return p.Kind != explore.Always })
		found, err := exhaustive.Check(t.Context(), s, exhaustive.Options{MaxWorlds: 3_000_000})
		require.NoError(t, err)
		if found.Violation != nil {
			t.Logf("%s: %v", m.Name, found.Violation)
			require.NoError(t, os.MkdirAll(filepath.Dir(path), 0o755))
			require.NoError(t, schedule.OfViolation(s, found.Violation).WriteFile(path))
			return
		}
	}
	t.Fatal("no model shows the bug")
}
