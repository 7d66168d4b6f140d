//go:build extended

package spec_test

import (
	"errors"
	"flag"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/mutants/matrix"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
	"github.com/tenet-go/tenet/tla/tlc"
)

var deep = flag.Bool("deep", false, "check the large models too, and let TLC check the mutants")

// planted returns the planted bugs of specifications for which the property
// that catches them is known. It reads the folders of all protocols.
func planted(t *testing.T) (all []matrix.Patch) {
	t.Helper()
	for _, pattern := range []string{"../*/testdata/bugs", "../*/*/testdata/bugs", "../*/*/*/testdata/bugs"} {
		folders, err := filepath.Glob(pattern)
		require.NoError(t, err)
		for _, folder := range folders {
			patches, err := matrix.ReadPatches("..", filepath.ToSlash(strings.TrimPrefix(folder, "../")))
			require.NoError(t, err)
			for _, p := range patches {
				if p.Property != "" {
					all = append(all, p)
				}
			}
		}
	}
	require.NotEmpty(t, all)
	return all
}

// TestMutantsApply is in the quick tier, so that a change to a spec cannot leave a
// patch behind.
func TestMutantsApply(t *testing.T) {
	for _, m := range planted(t) {
		_, err := m.Mutant("..", matrix.Spec)
		require.NoError(t, err)
	}
}

func TestMutantsHaveOnlyTheirProperty(t *testing.T) {
	sample.Deep(t)
	for _, m := range planted(t) {
		folder := t.TempDir()
		write(t, &m, folder)
		config, err := os.ReadFile(filepath.Join(folder, m.Model+".cfg"))
		require.NoError(t, err)
		names, err := tlc.Properties(filepath.Join(folder, m.Model+".cfg"))
		require.NoError(t, err)
		require.Equal(t, []string{m.Property}, names, m.Name)
		require.Contains(t, string(config), "CHECK_DEADLOCK FALSE", m.Name)
	}
}

// TestEveryPropertyCatchesAMutant checks that every property can fail.
func TestEveryPropertyCatchesAMutant(t *testing.T) {
	catches := map[string]bool{} // by folder and property
	for _, m := range planted(t) {
		catches[filepath.Join(filepath.Base(filepath.Dir(m.File)), m.Property)] = true
	}
	for _, module := range firstModules {
		for _, m := range mistakesOf(t, module) {
			catches[filepath.Join(filepath.Dir(module), m.property)] = true
		}
	}
	configs, err := filepath.Glob("*/*.cfg")
	require.NoError(t, err)
	require.NotEmpty(t, configs)
	for _, config := range configs {
		if strings.HasSuffix(config, "Proof.cfg") {
			continue // tenet spec prove --weaken shows that proofs can fail
		}
		if strings.HasSuffix(config, "Inductive.cfg") {
			continue // see TestTLCRefutesWeakenedInvariants
		}
		if config == filepath.Join("bft", "Simplex.cfg") {
			continue // it checks two invariants of the proof
		}
		names, err := tlc.Properties(config)
		require.NoError(t, err)
		require.NotEmpty(t, names, config)
		for _, name := range names {
			require.True(t, catches[filepath.Join(filepath.Dir(config), name)], "no mutant is caught by %s of %s", name, config)
		}
	}
}

// TestMutantsAreCaught checks that the Go engine catches each bug, and with
// -deep that TLC does too.
func TestMutantsAreCaught(t *testing.T) {
	if !*deep {
		sample.Deep(t)
	}
	for _, m := range planted(t) {
		t.Run(path.Base(path.Dir(m.File))+"/"+m.ID(), func(t *testing.T) {
			t.Parallel()
			folder := t.TempDir()
			temporal := write(t, &m, folder)
			caught(t, &m, folder, temporal)
			if *deep {
				caughtByTLC(t, &m, folder, temporal)
			}
		})
	}
}

func caught(t *testing.T, m *matrix.Patch, folder string, temporal bool) {
	t.Helper()
	model, err := tla.Load(os.DirFS(folder), m.Model+".cfg", tla.WithTemporal())
	require.NoError(t, err)
	r, err := model.Check(t.Context(), check.Options{})
	require.NoError(t, err)
	want := check.InvariantViolated
	if len(model.Program.Temporal) > 0 {
		want = check.TemporalViolated
	} else if temporal {
		want = check.PropertyViolated
	}
	require.Equal(t, want, r.Verdict, "%s: %v", m.Name, r.Err)
	require.Equal(t, m.Property, r.Property)
	require.NotEmpty(t, r.Trace)
}

func caughtByTLC(t *testing.T, m *matrix.Patch, folder string, temporal bool) {
	t.Helper()
	checker, err := tlc.Find(t.Context())
	if errors.Is(err, tlc.ErrUnavailable) {
		t.Skip(err)
	}
	require.NoError(t, err)
	r, err := checker.Check(t.Context(), tlc.Model{Module: filepath.Join(folder, m.Model+".tla")}, tlc.Options{Brief: true})
	require.NoError(t, err)
	require.NotNil(t, r.Violation, "%s survives", m.Name)
	if !temporal {
		require.Equal(t, m.Property, r.Violation.Property)
	}
}
