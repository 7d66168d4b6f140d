package processes

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
)

func TestMain(m *testing.M) {
	processtest.Main()
	goleak.VerifyTestMain(m)
}

// repeating is a store that runs each transaction again after it has committed.
type repeating struct{ *cluster.Store }

func (s repeating) Txn(ctx context.Context, f func(*kv.Txn) error) error {
	return errors.Join(s.Store.Txn(ctx, f), s.Store.Txn(ctx, f))
}

var twice = processtest.Register("a transaction is run twice", func(s *processtest.Settings) (processtest.Node, error) {
	n, err := start(s)
	n.served = repeating{n.Store}
	return n, err
})

// TestProcesses has hardly any faults: tenet verify shard has them.
func TestProcesses(t *testing.T) {
	for program, want := range map[string]evidence.Outcome{program: evidence.Holds, twice: evidence.Violated} {
		t.Run(program, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			r := (&run{time: 100 * time.Millisecond, say: t.Logf}).evidence(t.Context(), processtest.Options{Program: program, Seed: 1, Dir: dir})
			if r.Outcome == evidence.NotRun {
				t.Skip(r.Result)
			}
			require.Equal(t, want, r.Outcome, r.Result)
			require.Contains(t, r.Result, "strictly serializable")
			kept, err := filepath.Glob(filepath.Join(dir, "*", "*.edn"))
			require.NoError(t, err)
			require.Equal(t, want == evidence.Violated, len(kept) > 0)
		})
	}
}
