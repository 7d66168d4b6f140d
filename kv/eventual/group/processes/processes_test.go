package processes

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// climb runs a program, and returns what came of it.
func climb(t *testing.T, r *run, seed uint64) evidence.Rung {
	t.Helper()
	r.say = t.Logf
	rung := r.evidence(t.Context(), processtest.Options{Seed: seed, Dir: t.TempDir()})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Log(rung.Result)
	return rung
}

func TestNothingIsLostOrComesBack(t *testing.T) {
	sample.Deep(t)
	t.Parallel()
	r := climb(t, &run{program: program, time: 2 * time.Second, patience: processtest.HealTime}, sample.Seed(t))
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.GreaterOrEqual(t, r.Figures["writes"], nodeCount)
}

// changed is a node that answers some requests itself.
type changed struct {
	processtest.Node
	change func(request string) (instead, answer string)
}

func (c *changed) Ask(ctx context.Context, request string) (string, error) {
	instead, answer := c.change(request)
	if instead == "" {
		return answer, nil
	}
	return c.Node.Ask(ctx, instead)
}

func plant(name string, change func(request string) (instead, answer string)) string {
	return processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) {
		n, err := start(s)
		return &changed{n, change}, err
	})
}

// Programs with a bug.
var (
	forgets = plant("writes are acknowledged and not made", func(request string) (string, string) {
		if strings.HasPrefix(request, "write") {
			return "", ""
		}
		return request, ""
	})
	keeps = plant("writes replace nothing", func(request string) (string, string) {
		if strings.HasPrefix(request, "write") {
			return request[:strings.LastIndex(request, ",")+1], ""
		}
		return request, ""
	})
	hoards = plant("tombstones stay", func(request string) (string, string) {
		if request == entriesRequest {
			return "", "100"
		}
		return request, ""
	})
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	for _, c := range []struct {
		program        string
		time, patience time.Duration
		violation      string
	}{
		{forgets, time.Hour, processtest.HealTime, "has lost"},
		{keeps, time.Hour, processtest.HealTime, "again, which an acknowledged write has replaced"},
		{hoards, time.Millisecond, time.Second, "the nodes have 400 entries, expected 3 for each"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			r := climb(t, &run{program: c.program, time: c.time, patience: c.patience}, 1)
			require.Equal(t, evidence.Violated, r.Outcome)
			require.Contains(t, r.Result, c.violation)
		})
	}
}

func TestTheLedgerKnowsWhatWasNotWritten(t *testing.T) {
	var l ledger
	w := l.begin("a", nil, true)
	require.NoError(t, l.check("a", l.now(), []string{w.value}))
	require.NoError(t, l.check("a", l.now(), nil))
	require.ErrorContains(t, l.check("b", l.now(), []string{w.value}), "was not written")
	require.ErrorContains(t, l.check("a", l.now(), []string{"other"}), "was not written")
	l.end(w, false, true)
	require.ErrorContains(t, l.check("a", l.now(), []string{w.value}), "was not written")
}
