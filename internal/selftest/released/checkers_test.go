//go:build extended

package released

import (
	"encoding/json"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/sim"
	"github.com/tenet-go/tenet/internal/harness/systems"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// forEachReleaseWith runs a test for each release that has a file of that name.
func forEachReleaseWith(t *testing.T, name string, test func(t *testing.T, release string)) {
	files := must(filepath.Glob(filepath.Join("testdata", "*", name)))
	require.NotEmpty(t, files)
	for _, file := range files {
		release := filepath.Base(filepath.Dir(file))
		t.Run(release, func(t *testing.T) { test(t, release) })
	}
}

// forEachArchive runs a test on the files of each release's archive of that name.
func forEachArchive(t *testing.T, name string, test func(t *testing.T, dir string)) {
	forEachReleaseWith(t, name, func(t *testing.T, release string) {
		e := newEnv(t, release, fixture{})
		e.unpack(e.path(name))
		test(t, e.dir)
	})
}

// Each mapping gives the history that it gave at its release.
func TestHistoryMappings(t *testing.T) {
	forEachReleaseWith(t, "mappings.txt", func(t *testing.T, release string) {
		e := newEnv(t, release, fixture{})
		require.Equal(t, e.read("histories.txt"), e.readMappings())
	})
}

// Each saved certificate proves its obligation without a new search. Only those
// for well-definedness, which that release did not have, are searched for.
func TestProofCertificates(t *testing.T) {
	forEachArchive(t, "proof.zip", func(t *testing.T, dir string) {
		files := os.DirFS(dir)
		model, err := tla.Load(files, "Proof.cfg")
		require.NoError(t, err)
		certificates, err := smt.ParseCertificates(string(must(fs.ReadFile(files, "Proof.cert"))))
		require.NoError(t, err)
		result, err := smt.Prove(t.Context(), model, smt.Options{Certificates: certificates, NoTest: true})
		require.NoError(t, err)
		require.True(t, result.Proved)
		for _, o := range result.Obligations {
			if !o.Searched && o.Certificate == certificates[o.Name] {
				delete(certificates, o.Name)
			}
		}
		require.Empty(t, slices.Sorted(maps.Keys(certificates)), "these certificates were not used")
	})
}

// A saved plan keeps its settings and faults, and runs. Only the code that saved
// it repeats the run step by step.
func TestSimulatorPlans(t *testing.T) {
	forEachArchive(t, "plans.zip", func(t *testing.T, dir string) {
		files := must(filepath.Glob(filepath.Join(dir, "*.json")))
		require.NotEmpty(t, files)
		for _, file := range files {
			system, plan, err := sim.Load(file, systems.All()...)
			require.NoError(t, err)
			require.JSONEq(t, string(must(os.ReadFile(file))), string(must(json.Marshal(plan))))
			t.Run(system.Name, func(t *testing.T) {
				if system.Name != "benor" {
					sample.Deep(t)
				}
				result := system.Run(plan, nil)
				require.Nil(t, result.Violation)
				require.Positive(t, result.Injected())
			})
		}
	})
}
