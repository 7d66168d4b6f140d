package client

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/selftest/faulty"
	"github.com/tenet-go/tenet/internal/selftest/logtest"
	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

func TestFaultsOfACallerDoNotReachTheStore(t *testing.T) {
	cluster(t, func(t *testing.T, c *replicatedtest.Cluster) {
		numbers, ctx := kv.In[int](at(t, c, c.Leader()), ""), limited(t, time.Hour)
		put := func() {
			_, err := numbers.Put(ctx, "a", 1)
			require.NoError(t, err)
		}
		put()
		for name, call := range map[string]func(ctx context.Context, f func()){
			"Update": func(ctx context.Context, f func()) {
				_, _ = numbers.Update(ctx, "a", func(int) (int, error) {
					f()
					return 2, nil
				})
			},
			"Watch": func(ctx context.Context, f func()) {
				for _, err := range numbers.Watch(ctx, 1) {
					require.NoError(t, err)
					f()
					return
				}
			},
		} {
			require.PanicsWithValue(t, faulty.Value, func() { call(ctx, func() { panic(faulty.Value) }) }, name)
			put()
			release := make(chan struct{})
			go call(ctx, func() { <-release })
			time.Sleep(time.Second)
			put()
			close(release)
			time.Sleep(time.Second)
		}
	})
}

func putCommand(key string) string {
	return kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put(key, "")}}}.Encode()
}

func TestPanicsInTheFunctionsOfAService(t *testing.T) {
	log := logtest.Default(t)
	s, span := NewService(), kv.Span{Key: "a"}
	s.Apply(1, putCommand("a"))
	require.PanicsWithValue(t, faulty.Value, func() { s.View(func(*kv.State) { panic(faulty.Value) }) })
	require.PanicsWithValue(t, faulty.Value, func() { s.Notify(span, 1, func(uint64) { panic(faulty.Value) }) })

	var next uint64
	s.View(func(state *kv.State) { next = state.Revision() + 1 })
	calls := 0
	for range 3 {
		s.Notify(span, next, func(uint64) {
			calls++
			panic(faulty.Value)
		})
	}
	_, err := answered(s.Apply(2, putCommand("a")), nil)
	require.NoError(t, err)
	require.Equal(t, 3, calls)
	require.Len(t, log.Lines("function in Notify panicked", "callbacks_test.go"), 1)
}

func TestTheFunctionsOfAServiceBlockItsCommands(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, viewed := NewService(), make(chan struct{})
		go s.View(func(*kv.State) { <-viewed })
		synctest.Wait()
		require.False(t, s.mu.TryLock(), "Apply needs this lock")
		close(viewed)
		synctest.Wait()

		release, applied := make(chan struct{}), make(chan string, 1)
		s.Notify(kv.Span{Key: "a"}, 1<<20, func(uint64) { <-release })
		go func() { applied <- s.Apply(1, putCommand("a")) }()
		synctest.Wait()
		require.Empty(t, applied)
		close(release)
		<-applied
	})
}
