package client

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// die begins to put two keys, and stops after some rounds: after one the
// transaction is prepared, after two decided.
func die(ctx context.Context, t *testing.T, s *Store, rounds int, home, other string) {
	t.Helper()
	d := s.begin(false)
	d.Commit(&kv.Txn{Then: []kv.Op{kv.Put(home, "1"), kv.Put(other, "1")}}, func(i int) uint64 { return d.table.routes[i].epoch.Load() })
	for range rounds {
		answers, err := s.sendAll(ctx, d.Requests)
		require.NoError(t, err)
		d.Hear(answers)
	}
}
