// Package evidencetest runs the checks of an evidence.Protocol as Go tests, for
// protocol authors:
//
//	func TestInjectedBugs(t *testing.T) {
//		evidencetest.Planted(t, Evidence(), "testdata/planted")
//	}
//
// [Refines] checks the code against the spec, and [Rules] against the proved
// rules. [Planted] checks that each property can fail, and [Kept] replays the
// saved schedules of earlier bugs. [Rungs] runs the short checks that tenet
// mutants uses.
package evidencetest

import (
	"flag"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/explore/exhaustive"
	"github.com/tenet-go/tenet/explore/schedule"
)

var rewrite = flag.Bool("rewrite", false, "regenerate saved schedules and traces")

// Rewriting reports whether kept files are to be written again: -rewrite.
func Rewriting() bool { return *rewrite }

// Planted requires that each injected bug violates its property, that the
// property holds without the bug, and that each property has a bug. The
// properties in except need none, because no bug of this kind violates them.
//
// The directory folder holds the shortest schedule of each bug, which tenet
// replay prints. The flag -rewrite regenerates the schedules.
func Planted(t *testing.T, p *evidence.Protocol, folder string, except ...string) {
	collectLess(t)
	violated := map[string]bool{explore.Contract: true}
	for _, name := range except {
		violated[name] = true
	}
	watched := map[string]explore.Kind{}
	kept := 0
	for i := range p.Planted {
		b := &p.Planted[i]
		violated[b.Property] = true
		all, err := b.Sound()
		require.NoError(t, err)
		for _, property := range all.Properties {
			watched[property.Name] = property.Kind
		}
		if watched[b.Property] == explore.Always {
			kept++
		}
		t.Run(b.Name, func(t *testing.T) { plantedBug(t, p, b, folder) })
	}
	for name, kind := range watched {
		require.True(t, violated[name] || kind == explore.Reachable, "no injected bug violates %q, so the property may be vacuous", name)
	}
	files, err := filepath.Glob(filepath.Join(folder, "*.schedule"))
	require.NoError(t, err)
	require.Len(t, files, kept, "%s has schedules that belong to no injected bug", folder)
}

func plantedBug(t *testing.T, p *evidence.Protocol, b *evidence.Planted, folder string) {
	sound, err := b.System(false)
	require.NoError(t, err)
	require.Len(t, sound.Properties, 1, "the system has no property %q", b.Property)
	result, err := exhaustive.Check(t.Context(), sound, exhaustive.Options{})
	require.NoError(t, err)
	require.Nil(t, result.Violation, "it is violated without the bug")
	require.True(t, result.Complete)

	v, err := b.Find(t.Context())
	require.NoError(t, err)
	require.NotNil(t, v, "the bug violates nothing")
	if sound.Properties[0].Kind != explore.Always {
		return // the violation is something that does not happen: no schedule is kept
	}
	broken, err := p.System("--planted=" + b.Name)
	require.NoError(t, err)
	path := filepath.Join(folder, b.Name+".schedule")
	if *rewrite {
		require.NoError(t, os.MkdirAll(folder, 0o755))
		require.NoError(t, schedule.OfViolation(broken, v).WriteFile(path))
	}
	s, err := schedule.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, broken.Name, s.Value(schedule.SystemKey))
	require.Equal(t, b.Property, s.Value(schedule.PropertyKey))

	r, err := schedule.Replay(broken, s, schedule.Strict, nil)
	require.NoError(t, err)
	require.NotNil(t, r.Violation, "the bug does not show")
	require.Equal(t, b.Property, r.Violation.Property)
	require.Len(t, r.Run.Transitions, len(s.Entries), "the violation is in the last step")

	sound.Name = broken.Name
	r, err = schedule.Replay(sound, s, schedule.Skipping, nil)
	require.NoError(t, err)
	require.Nil(t, r.Violation)
	require.NotEmpty(t, r.Run.Transitions)
}
