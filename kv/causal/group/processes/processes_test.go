package processes

import (
	"context"
	"encoding/json"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// climb runs a program, and returns what came of it.
func climb(t *testing.T, r run) evidence.Rung {
	t.Helper()
	sample.Deep(t)
	t.Parallel()
	r.say = t.Logf
	seed := sample.Seed(t)
	rung := r.evidence(t.Context(), processtest.Options{Seed: seed, Dir: t.TempDir()})
	if rung.Outcome == evidence.NotRun {
		t.Skip(rung.Result)
	}
	t.Logf("seed %d: %s", seed, rung.Result)
	return rung
}

func TestSessionsAreCausallyConsistent(t *testing.T) {
	r := climb(t, run{program: program, time: 2 * time.Second, patience: processtest.HealTime})
	require.Equal(t, evidence.Holds, r.Outcome, r.Result)
	require.Positive(t, r.Figures["operations"])
}

// changed is a node whose answers are changed.
type changed struct {
	processtest.Node
	change func(*answer)
}

func (c *changed) Ask(ctx context.Context, request string) (string, error) {
	text, err := c.Node.Ask(ctx, request)
	var a answer
	if err != nil || json.Unmarshal([]byte(text), &a) != nil {
		return text, err
	}
	c.change(&a)
	b, err := json.Marshal(a)
	return string(b), err
}

func plant(name string, change func(machine.NodeID, *answer)) string {
	return processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) {
		n, err := start(s)
		return &changed{n, func(a *answer) { change(s.ID, a) }}, err
	})
}

// Programs with a bug, which shows whatever the faults are.
var (
	forgetful = plant("causal, and reads find nothing", func(_ machine.NodeID, a *answer) { a.Values = nil })
	divided   = plant("causal, and each node has a value of its own", func(id machine.NodeID, a *answer) {
		a.Values = append([]string{string(rune('a' + id))}, a.Values...)
	})
)

func TestTheCheckerFindsWritesThatAreNotRead(t *testing.T) {
	r := climb(t, run{program: forgetful, time: time.Second, patience: processtest.HealTime})
	require.Equal(t, evidence.Violated, r.Outcome, r.Result)
	require.Contains(t, r.Result+r.Details, "not causally consistent: WriteCOInitRead")
}

func TestNodesThatDoNotAgreeAreFound(t *testing.T) {
	r := climb(t, run{program: divided, time: time.Millisecond, patience: 300 * time.Millisecond})
	require.Equal(t, evidence.Violated, r.Outcome, r.Result)
	require.Contains(t, r.Result+r.Details, "is dead since")
}
