package saturate

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	public "github.com/tenet-go/tenet/internal/selftest/histories"
	"github.com/tenet-go/tenet/linearizability/engine"
	"github.com/tenet-go/tenet/linearizability/format"
	"github.com/tenet-go/tenet/linearizability/transaction/isolation"
	"github.com/tenet-go/tenet/linearizability/transaction/txn"
)

// TestHistoriesOfAWDIT decides the histories of AWDIT's own tests. The level
// that the index calls read committed is monotonic atomic view here.
func TestHistoriesOfAWDIT(t *testing.T) {
	verdicts := []string{"none", "read-committed", "read-atomic", "causal"}
	files := public.Files(t, "awdit/")
	require.Len(t, files, 22)
	for _, file := range files {
		t.Run(file.Name, func(t *testing.T) {
			source, _, err := format.Open(t.Context(), file.Path, format.Options{Format: format.AwditText})
			require.NoError(t, err)
			h, err := txn.Decode(source, txn.Options{Model: txn.Registers})
			require.NoError(t, err)
			s := newSubject(h)
			strongest := 0
			for i, base := range bases {
				l := isolation.Level{Base: base, Order: isolation.Session}
				r := s.decide(t, l, automatic)
				s.verify(t, l, r)
				if r.Outcome == engine.Valid && !s.ruledOut(l) {
					strongest = i + 1
				}
			}
			require.Equal(t, slices.Index(verdicts, file.Verdict), strongest)
		})
	}
}
