//go:build extended

package assumed

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
)

// assumptionsOf returns the verifier's list for a proof.
func assumptionsOf(t *testing.T, core string) (texts []string) {
	list, err := os.ReadFile(filepath.Join("..", "..", "..", "verifier", "testdata", "assumptions", core+".txt"))
	require.NoError(t, err)
	for _, item := range strings.Split("\n"+string(list), "\n- ")[1:] {
		texts = append(texts, strings.Join(strings.Fields(item), " "))
	}
	require.NotEmpty(t, texts)
	return texts
}

func (a Assumption) standsFor(text string) bool {
	if prefix, isPattern := strings.CutSuffix(a.Text, "..."); isPattern {
		return strings.HasPrefix(text, prefix)
	}
	return text == a.Text
}

func TestEachAssumptionHasACheckOrAReason(t *testing.T) {
	require.ElementsMatch(t, proof.Proved, slices.Collect(maps.Keys(Table)), "Table needs rows for each proof")
	for _, core := range proof.Proved {
		t.Run(core, func(t *testing.T) {
			texts := assumptionsOf(t, core)
			rows := slices.Concat(Table[core], Everywhere)
			for _, text := range texts {
				isAccounted := slices.ContainsFunc(rows, func(a Assumption) bool {
					return a.standsFor(text) && (len(a.Checks) > 0 || a.Unchecked != "")
				})
				assert.True(t, isAccounted, "add a row to Table, with checks or a reason, for %q", text)
			}
			for _, a := range Table[core] {
				assert.True(t, slices.ContainsFunc(texts, a.standsFor), "the proof no longer assumes %q: remove its row", a.Text)
			}
		})
	}
}
