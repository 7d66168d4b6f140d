package replicatedtest_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/replicated/replicatedtest"
	"github.com/tenet-go/tenet/rsm"
)

// stock is the application of docs/check/simulation.md.
type stock struct{ Items, Sold int }

func (s *stock) Apply(_ uint64, command string) string {
	switch {
	case command == "deliver":
		s.Items++
	case s.Items > 0:
		s.Items, s.Sold = s.Items-1, s.Sold+1
	}
	return fmt.Sprint(*s)
}

func (s *stock) Snapshot() io.WriterTo {
	text, _ := json.Marshal(s)
	return strings.NewReader(string(text))
}

func (s *stock) Restore(r io.Reader) error { return json.NewDecoder(r).Decode(s) }

func order(r *rand.Rand) string { return []string{"deliver", "sell"}[r.IntN(2)] }

func TestStock(t *testing.T) {
	replicatedtest.Simulate(t, replicatedtest.Simulation[*stock]{
		App:     func() *stock { return new(stock) },
		Command: order,
		Invariant: func(s *stock) error {
			if s.Items < 0 {
				return fmt.Errorf("%d items in stock", s.Items)
			}
			return nil
		},
		Runs: 2,
	})
}

// failing is a test that records why it has failed.
type failing struct {
	testing.TB
	message string
}

func (f *failing) Fatalf(format string, args ...any) {
	f.message = fmt.Sprintf(format, args...)
	runtime.Goexit()
}

func failure(t *testing.T, s replicatedtest.Simulation[rsm.StateMachine]) string {
	t.Helper()
	f, done := &failing{TB: t}, make(chan struct{})
	go func() {
		defer close(done)
		replicatedtest.Simulate(f, s)
	}()
	<-done
	return f.message
}

func TestSimulateRefusesAWrongSimulation(t *testing.T) {
	t.Chdir(t.TempDir())
	fresh, shared := func() rsm.StateMachine { return new(stock) }, new(stock)
	large, count := strings.Repeat("x", 300<<10), 0
	for want, s := range map[string]replicatedtest.Simulation[rsm.StateMachine]{
		"the same pointer":        {App: func() rsm.StateMachine { return shared }, Command: order},
		"the same random numbers": {App: fresh, Command: func(*rand.Rand) string { count++; return fmt.Sprint(count) }},
		"bytes on average":        {App: fresh, Command: func(*rand.Rand) string { return large }},
	} {
		require.Contains(t, failure(t, s), want)
	}
}

func TestSimulateShowsNoEventsOfAnotherRun(t *testing.T) {
	t.Chdir(t.TempDir())
	var failed atomic.Bool
	message := failure(t, replicatedtest.Simulation[rsm.StateMachine]{
		App: func() rsm.StateMachine { return new(stock) }, Command: order, Runs: 1,
		Settings: map[string]string{"nodes": "1"},
		Invariant: func(rsm.StateMachine) error {
			if failed.Swap(true) {
				return nil
			}
			return errors.New("only once")
		},
	})
	require.Contains(t, message, "ends differently")
	require.NotContains(t, message, "the last events")
}

// merging omits an empty stock from its snapshots, so Restore keeps the old one.
type merging struct{ stock }

func (m *merging) Snapshot() io.WriterTo {
	if m.Items == 0 {
		return strings.NewReader(fmt.Sprintf(`{"Sold": %d}`, m.Sold))
	}
	return m.stock.Snapshot()
}

func TestSimulateFindsARestoreThatMerges(t *testing.T) {
	t.Chdir(t.TempDir())
	require.Contains(t, failure(t, replicatedtest.Simulation[rsm.StateMachine]{
		App: func() rsm.StateMachine { return new(merging) }, Command: order, Runs: 1,
		Settings: map[string]string{"nodes": "1"},
	}), "Restore does not replace the whole state")
}
