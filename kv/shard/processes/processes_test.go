package processes

import (
	"context"
	"errors"
	"path/filepath"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/host/processtest"
	"github.com/tenet-go/tenet/internal/harness/faultrun/faultruntest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/kv/cluster"
)

func TestMain(m *testing.M) { faultruntest.Main(m) }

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
			c := config
			c.Program, c.Time, c.Dir = program, 100*time.Millisecond, t.TempDir()
			r := faultruntest.Run(t.Context(), t, c, evidence.Options{Seed: 1})
			require.Equal(t, want, r.Outcome, r.Result)
			require.Contains(t, r.Result, "strictly serializable")
			kept, err := filepath.Glob(filepath.Join(c.Dir, "*", "*.edn"))
			require.NoError(t, err)
			require.Equal(t, want == evidence.Violated, len(kept) > 0)
		})
	}
}
