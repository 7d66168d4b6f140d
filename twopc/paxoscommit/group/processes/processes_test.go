package processes

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/twopc"
	"github.com/tenet-go/tenet/twopc/paxoscommit/group"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

func climb(t *testing.T, r *run, seed uint64) evidence.Rung {
	t.Helper()
	r.say = t.Logf
	rung := r.evidence(t.Context(), processtest.Options{Seed: seed, Dir: t.TempDir()})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Log("seed", seed, rung.Result)
	return rung
}

func TestTransfersAreAtomic(t *testing.T) {
	sample.Deep(t)
	t.Parallel()
	r := climb(t, &run{program: program, time: 2 * time.Second, patience: processtest.HealTime}, sample.Seed(t))
	require.Equal(t, evidence.Holds, r.Outcome, "%s\n%s", r.Result, r.Details)
}

// forgetful is a manager that aborts what it is told to commit.
type forgetful struct{ *ledger }

func (f forgetful) Commit(t twopc.Txn, _ string) error { return f.Abort(t) }

var losesCommits = processtest.Register("node 3 loses its commits", func(s *processtest.Settings) (processtest.Node, error) {
	return start(s, func(l *ledger) group.Manager {
		if s.ID == 3 {
			return forgetful{l}
		}
		return l
	})
})

func TestAPlantedBugIsFound(t *testing.T) {
	t.Parallel()
	r := climb(t, &run{program: losesCommits, time: time.Millisecond, patience: processtest.HealTime}, 1)
	require.Equal(t, evidence.Violated, r.Outcome)
	require.Contains(t, r.Result, "or nowhere")
}

func TestCompare(t *testing.T) {
	answers := []answer{committed, aborted, unknown}
	require.NoError(t, compare(answers, []string{"0", "0", ""}))
	require.NoError(t, compare(answers, []string{"0 2", "0", "2"}))
	for want, ledgers := range map[string][]string{
		"transfer 2 is committed at [1], expected at [1 3]": {"0 2", "0", ""},
		"transfer 0 was acknowledged":                       {"", "", ""},
		"its client was told that it is not":                {"0", "0 1", "1"},
		"nobody has asked for":                              {"0", "0", "7"},
	} {
		require.ErrorContains(t, compare(answers, ledgers), want)
	}
}
