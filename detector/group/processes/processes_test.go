package processes

import (
	"context"
	"encoding/json"
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/detector"
	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// climb runs a program, and returns what came of it.
func climb(t *testing.T, r run) evidence.Rung {
	t.Helper()
	r.say = t.Logf
	rung := r.evidence(t.Context(), processtest.Options{Seed: sample.Seed(t), Dir: t.TempDir()})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Log(rung.Result)
	return rung
}

func TestCrashesAndRestartsAreDetected(t *testing.T) {
	sample.Deep(t)
	r := climb(t, run{program: program, death: processtest.HealTime, restart: processtest.HealTime})
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Equal(t, 2, r.Figures["crashes"])
}

// says is a member that says something else than it thinks.
type says struct {
	processtest.Node
	change func(*detector.Member)
}

func (s *says) Ask(ctx context.Context, request string) (string, error) {
	answer, err := s.Node.Ask(ctx, request)
	var members []detector.Member
	if err != nil || json.Unmarshal([]byte(answer), &members) != nil {
		return "", err
	}
	for i := range members {
		s.change(&members[i])
	}
	b, err := json.Marshal(members)
	return string(b), err
}

func plant(name string, change func(*detector.Member)) string {
	return processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) {
		n, err := start(s)
		return &says{n, change}, err
	})
}

// Programs with a bug.
var (
	neverReports = plant("deaths are not reported", func(m *detector.Member) { m.Status = detector.Alive })
	staysDead    = plant("the dead stay dead after a restart", func(m *detector.Member) {
		if m.Incarnation.Life() > 1 {
			m.Status = detector.Dead
		}
	})
	livesOnce = plant("a restart is no later life", func(m *detector.Member) {
		m.Incarnation = detector.NewIncarnation(1, m.Incarnation.Life())
	})
)

func TestPlantedBugsAreFound(t *testing.T) {
	sample.Deep(t)
	for _, c := range []struct {
		program        string
		death, restart time.Duration
		violation      string
	}{
		{neverReports, time.Second, processtest.HealTime, "is killed since 1s, and member"},
		{staysDead, processtest.HealTime, time.Second, "runs again since 1s, and member"},
		{livesOnce, processtest.HealTime, time.Second, "runs again since 1s, and member"},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			r := climb(t, run{program: c.program, death: c.death, restart: c.restart})
			require.Equal(t, evidence.Violated, r.Outcome)
			require.Contains(t, r.Result, c.violation)
		})
	}
}

func TestInterruption(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	r := &run{program: program, time: time.Hour, say: func(string, ...any) { cancel() }}
	dir := t.TempDir()
	rung := r.evidence(ctx, processtest.Options{Dir: dir})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	require.Equal(t, evidence.Undecided, rung.Outcome)
	left, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, left)
}
