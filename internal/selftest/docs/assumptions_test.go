//go:build extended

package docs

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
)

// The verifier's TestProofs compares the same files with what the proofs assume.
func TestTheManualListsTheAssumptionsOfTheCodeProofs(t *testing.T) {
	const marker = "<!-- assumptions of "
	page := read(t, "docs/reference/proof-assumptions.md")
	require.Equal(t, len(proof.Proved), strings.Count(page, marker), "proof-assumptions.md has a list for each of proof.Proved")
	for _, core := range proof.Proved {
		expected := read(t, "internal/verifier/testdata/assumptions/"+core+".txt")
		_, rest, _ := strings.Cut(page, marker+core+" -->")
		listed, _, _ := strings.Cut(strings.TrimSpace(rest), "\n\n")
		require.Equal(t, strings.Fields(expected), strings.Fields(listed), "proof-assumptions.md must list:\n%s", expected)
	}
}
