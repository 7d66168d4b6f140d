package kvtest

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/lists"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// misheard is a node that carries out other requests than the one it is asked.
type misheard struct {
	processtest.Node
	instead func(request string) []string
}

func (m misheard) Ask(ctx context.Context, request string) (answer string, err error) {
	for _, other := range m.instead(request) {
		answer, err = m.Node.Ask(ctx, other)
	}
	return answer, err
}

func plant(name string, instead func(request string) []string) string {
	return processtest.Register(name, func(s *processtest.Settings) (processtest.Node, error) {
		n, err := start(s)
		return misheard{n, instead}, err
	})
}

// Programs with a bug.
var (
	twice = plant("a compare-and-set is applied twice", func(request string) []string { return []string{request, request} })
	skips = plant("a watch skips a revision", func(request string) []string {
		return []string{strings.Replace(request, lists.Request(askWatch, 1, 3), lists.Request(askWatch, 1, 4), 1)}
	})
)

// TestProcesses has hardly any faults: tenet verify kv has them.
func TestProcesses(t *testing.T) {
	for _, c := range []struct {
		program, result string
		outcome         evidence.Outcome
	}{
		{program, "watched without a gap", evidence.Holds},
		{twice, "is not linearizable", evidence.Violated},
		{skips, "after revision 2 the watcher was told", evidence.Violated},
	} {
		t.Run(c.program, func(t *testing.T) {
			t.Parallel()
			w := processes(c.program)
			w.Time, w.Dir = 100*time.Millisecond, t.TempDir()
			r := w.Evidence(t.Context(), evidence.Options{Seed: 1})
			if r.Outcome == evidence.NotRun {
				t.Skip(r.Result)
			}
			require.Equal(t, c.outcome, r.Outcome, r.Result)
			require.Contains(t, r.Result, c.result)
		})
	}
}
