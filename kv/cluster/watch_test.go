package cluster

import (
	"context"
	"maps"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

// mirror follows all keys, and checks that it gets each version of each once. It
// returns a function that reports the pairs, and the revision of the last change.
func mirror(ctx context.Context, t *testing.T, running *sync.WaitGroup, s kv.Store, delay time.Duration) func() (map[string]kv.Pair, uint64) {
	var mu sync.Mutex
	var revision uint64
	pairs := map[string]kv.Pair{}
	running.Go(func() {
		first := true
		for change, err := range kv.Follow(ctx, s, kv.Prefix("")) {
			if err != nil {
				assert.ErrorIs(t, err, context.Canceled)
				return
			}
			mu.Lock()
			for _, p := range change.Pairs {
				assert.True(t, first || p.Version == pairs[p.Key].Version+1, "%v after %v", p, pairs[p.Key])
				pairs[p.Key] = p
			}
			assert.True(t, change.Revision == 0 || change.Revision > revision, "revision %d after %d", change.Revision, revision)
			revision, first = change.Revision, false
			mu.Unlock()
			time.Sleep(delay)
		}
	})
	return func() (map[string]kv.Pair, uint64) {
		mu.Lock()
		defer mu.Unlock()
		return maps.Clone(pairs), revision
	}
}

func TestWatchesMissNothingThroughHandoffsAndFailovers(t *testing.T) {
	simulate(t, 3, placed, func(t *testing.T, w *world) {
		ctx, s, remote := within(t, time.Hour), w.at(1).Shards(), w.dial()
		defer func() { require.NoError(t, remote.Close(ctx)) }()
		var running sync.WaitGroup
		defer running.Wait()
		watching, cancel := context.WithCancel(ctx)
		defer cancel()
		var mirrors []func() (map[string]kv.Pair, uint64)
		stop := bank(t, s, w.at(1).Shards(), remote)
		defer stop()
		w.start(4)
		require.NoError(t, w.at(1).Change(ctx, memberList(1, 2, 3, 4)...))
		for _, step := range []func() error{
			func() error { return s.Split(ctx, "10") },
			func() error { return s.Split(ctx, "05") },
			func() error { return s.Move(ctx, "07", 2, 3, 4) },
			func() error { w.crash(2); w.start(2); return s.Merge(ctx, "10") },
			func() error { return s.Merge(ctx, "05") },
		} {
			// The slow watcher is still in the sources when their successor serves.
			mirrors = append(mirrors, mirror(watching, t, &running, s.Strong(), 0), mirror(watching, t, &running, remote.Strong(), 100*time.Millisecond))
			require.NoError(t, step())
			time.Sleep(time.Second)
		}
		stop()
		revision, err := kv.In[int](s.Strong(), "").Put(ctx, "last", 0)
		require.NoError(t, err)
		want := map[string]kv.Pair{}
		for _, p := range everything(t, w.at(1)) {
			want[p.Key] = p
		}
		for _, view := range mirrors {
			until(t, "the watcher has all changes, and a revision again", func() bool {
				got, last := view()
				return maps.Equal(got, want) && last == revision
			})
		}
	})
}
