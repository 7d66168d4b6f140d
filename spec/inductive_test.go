//go:build extended

package spec_test

import (
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/tla/tlc"
)

// neededLemma has, for each model of induction, an invariant without which the
// others are not inductive.
var neededLemma = map[string]string{
	"benor/MCInductive":           "Locked",
	"bft/MCInductive":             "ViewsAreJustified",
	"lock/MCInductive":            "CounterIsAhead",
	"multipaxos/MCFixedInductive": "ProposalIsSafe",
	"paxos/MCEpochInductive":      "OvertakenIsLost",
	"paxos/MCInductive":           "ProposalsAreSafe",
	"paxos/MCRegisterInductive":   "ProposalsGrow",
	"twopc/MCInductive":           "PresumptionIsHarmless",
	"twopc/MCRecoveryInductive":   "OrphansAreFinished",
}

func TestModelsOfInductionCheckTheProofs(t *testing.T) {
	all, err := models.Read(os.DirFS("."))
	require.NoError(t, err)
	var names []string
	for _, m := range all {
		if !strings.HasSuffix(m.Name, "Inductive") {
			continue
		}
		names = append(names, m.Name)

		proof := filepath.Join(filepath.Dir(m.Name), imports(readText(t, m.Name+".tla"))[0]+".cfg")
		proved, err := tlc.Properties(proof)
		require.NoError(t, err)
		checked, err := tlc.Properties(m.Name + ".cfg")
		require.NoError(t, err)
		require.Equal(t, proved, checked, "%s must have the invariants of %s", m.Name, proof)

		// A state at depth 2 would satisfy the invariants, and yet not be initial.
		require.EqualValues(t, 1, m.Depth, "%s leaves out initial states", m.Name)
	}
	require.ElementsMatch(t, names, slices.Collect(maps.Keys(neededLemma)))
}

// TestTLCRefutesWeakenedInvariants shows that each model of induction can fail.
func TestTLCRefutesWeakenedInvariants(t *testing.T) {
	if !*deep {
		t.Skip("it needs Java and a few minutes: go test -tags extended ./spec -run TestTLCRefutesWeakenedInvariants -deep")
	}
	checker, err := tlc.Find(t.Context())
	if errors.Is(err, tlc.ErrUnavailable) {
		t.Skip(err)
	}
	require.NoError(t, err)
	for _, name := range slices.Sorted(maps.Keys(neededLemma)) {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Dir(name))))
			model := filepath.Join(dir, filepath.Base(name))
			weakened := readText(t, name+".cfg") + "CONSTANT " + neededLemma[name] + " = TRUE\n"
			require.NoError(t, os.WriteFile(model+".cfg", []byte(weakened), 0o600))

			result, err := checker.Check(t.Context(), tlc.Model{Module: model + ".tla"}, tlc.Options{Workers: 1})
			require.NoError(t, err)
			require.NotNil(t, result.Violation)
			// A violation in an initial state would not be one of induction.
			require.Contains(t, result.Violation.Text, "State 2:")
			t.Logf("without %s, a step violates %s", neededLemma[name], result.Violation.Property)
		})
	}
}
