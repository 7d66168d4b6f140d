//go:build extended

package spec_test

import (
	"os"
	"runtime/debug"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/protocols"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/spec"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/check"
)

func TestMain(m *testing.M) {
	debug.SetGCPercent(400) // as in tenet verify
	m.Run()
}

// TestModelsHold checks that each model has a row in a README, and that the Go
// engine has the same counts as this row. The counts in the README are those of
// TLC. The quick tier takes only the small models that tenet verify does not.
func TestModelsHold(t *testing.T) {
	all, err := models.Read(os.DirFS("."))
	require.NoError(t, err)
	var verified []string
	for _, p := range protocols.All() {
		verified = append(verified, p.Checks(evidence.Options{Deep: true})...)
	}
	for _, m := range all {
		t.Run(m.Name, func(t *testing.T) {
			if !*deep { // large models need all memory
				if m.Generated > 100_000 {
					t.Skipf("it is large: go test -tags extended ./spec -run 'TestModelsHold/%s$' -deep -timeout 1h", m.Name)
				}
				if m.Generated > 25_000 || slices.Contains(verified, m.Name) {
					sample.Deep(t)
				}
				t.Parallel()
			}
			model, err := tla.Load(spec.Files, m.Name+".cfg", tla.WithLibrary("abstract"), tla.WithTemporal())
			require.NoError(t, err)
			require.Equal(t, m.Liveness, len(model.Program.Temporal) > 0, "%v", model.Checked())
			r, err := model.Check(t.Context(), check.Options{})
			require.NoError(t, err)
			require.Equal(t, check.OK, r.Verdict, "%v", r.Property)
			require.True(t, r.Complete)
			require.Equal(t, m.Distinct, r.Stats.Distinct)
			require.Equal(t, m.Generated, r.Stats.Generated)
			if m.Depth > 0 {
				require.EqualValues(t, m.Depth, r.Stats.Depth)
			}
		})
	}
}
