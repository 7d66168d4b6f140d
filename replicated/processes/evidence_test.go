//go:build extended

package processes

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
)

func TestEvidenceSaysWhatCameOfARun(t *testing.T) {
	seen := Report{Seed: 7, Operations: 1200, Unknown: 3, Faults: map[string]int{"pause": 2, "partition": 1}}
	broken, unclear := seen, seen
	broken.Violation, broken.Evidence = "node 2 exited unexpectedly", "/tmp/x"
	unclear.Undecided = "time limit reached"
	for _, c := range []struct {
		report  Report
		err     error
		outcome evidence.Outcome
		result  string
	}{
		{seen, nil, evidence.Holds, "1,200 operations on 3 nodes are linearizable (3 with unknown outcome); all nodes recovered; 3 faults of 2 kinds, seed 7"},
		{broken, nil, evidence.Violated, "node 2 exited unexpectedly"},
		{unclear, nil, evidence.Undecided, "time limit reached"},
		{seen, context.Canceled, evidence.Undecided, "interrupted after 1,200 operations"},
		{seen, errors.New("no folder"), evidence.Undecided, "no folder"},
		{Report{}, ErrUnsupported, evidence.NotRun, "not on this system"},
	} {
		r := c.report.Rung(c.err)
		require.Equal(t, c.outcome, r.Outcome)
		require.Contains(t, r.Result, c.result)
		require.Equal(t, c.outcome == evidence.Violated, r.Details != "")
	}
}
