package workload

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/histories"
	"github.com/tenet-go/tenet/linearizability/format"
)

// optionsOfNotes maps the notes in INDEX.tsv to the options that they describe.
var optionsOfNotes = map[string]Options{
	"":                              {},
	"negative balances allowed":     {NegativeBalances: true},
	"negative balances not allowed": {},
	"group size 3":                  {GroupSize: 3},
}

func TestRecordedHistories(t *testing.T) {
	verdicts := map[string]int{}
	for _, file := range histories.Files(t, "") {
		model, notes, verdict := file.Model, file.Notes, file.Verdict
		if !slices.Contains(Names(), model) {
			continue
		}
		t.Run(file.Name, func(t *testing.T) {
			options, known := optionsOfNotes[notes]
			require.True(t, known, "notes: %q", notes)
			h, _, err := format.Open(t.Context(), file.Path, format.Options{})
			require.NoError(t, err)
			c := mustNew(t, model)
			v, err := c.Run(h, options)
			require.NoError(t, err)
			require.Equal(t, verdict, v.Outcome.String(), "%+v", v)
			requireEvidence(t, c, h, options, v)
			verdicts[verdict]++
			t.Logf("%s: %s %v", model, v.Outcome, v.Stats)
			for _, finding := range v.Findings[:min(1, len(v.Findings))] {
				t.Logf("%s: %s", finding.Kind, finding.Sentence)
			}
		})
	}
	require.Positive(t, verdicts["valid"])
	require.Positive(t, verdicts["invalid"])
}
