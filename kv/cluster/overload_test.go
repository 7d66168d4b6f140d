package cluster

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

// The writes arrive over time. Those of one instant all start, because nothing tells
// them from a burst on a healthy disk.
func TestWeakWritesDoNotPileUpOnAStalledDisk(t *testing.T) {
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		simulate(t, 1, small, func(t *testing.T, w *world) {
			w.fill(1, 1)
			keys := w.at(1).Weak(level)
			require.NoError(t, keys.Write(within(t, 500*time.Millisecond), kv.Write{Key: "earlier"}))
			w.disks[1].Stall("*")
			errs := make([]error, 100)
			var writers sync.WaitGroup
			for i := range errs {
				ctx := within(t, 500*time.Millisecond)
				writers.Go(func() { errs[i] = keys.Write(ctx, kv.Write{Key: "burst/" + strconv.Itoa(i)}) })
				time.Sleep(2 * time.Millisecond) // virtual
			}
			writers.Wait()
			w.disks[1].Resume()
			require.NoError(t, keys.Write(within(t, time.Minute), kv.Write{Key: "later"}))
			refused := 0
			for i, err := range errs {
				if errors.Is(err, replicated.ErrNotApplied) {
					refused++
					assert.Empty(t, siblings(t.Context(), t, w.at(1), level, "burst/"+strconv.Itoa(i)))
				}
			}
			require.Greater(t, refused, len(errs)/2, level)
		})
	}
}

func TestQueuedBlindWritesOfOneKeyAreCombined(t *testing.T) {
	for name, test := range map[string]struct {
		firstGivesUp bool
		value        string
	}{"the first succeeds": {false, "first"}, "the first gives up": {true, "second"}} {
		t.Run(name, func(t *testing.T) {
			simulate(t, 1, small, func(t *testing.T, w *world) {
				w.fill(1, 1)
				ctx, keys := within(t, time.Minute), w.at(1).Weak(kv.Eventual)
				require.NoError(t, keys.Write(ctx, kv.Write{Key: "hot", Value: "old"}))
				w.disks[1].Stall("*")
				var writers sync.WaitGroup
				begin := func(ctx context.Context, op kv.Write, fails bool) {
					writers.Go(func() {
						err := keys.Write(ctx, op)
						assert.Equal(t, fails, err != nil, "%+v: %v", op, err)
					})
					synctest.Wait()
				}
				for i := range 50 { // more than the window
					begin(ctx, kv.Write{Key: "burst/" + strconv.Itoa(i)}, false)
				}
				first, giveUp := context.WithCancel(ctx)
				defer giveUp()
				begin(first, kv.Write{Key: "hot", Value: "first", Blind: true}, test.firstGivesUp)
				begin(ctx, kv.Write{Key: "hot", Value: "second", Blind: true}, false)
				if test.firstGivesUp {
					giveUp()
					synctest.Wait()
				}
				w.disks[1].Resume()
				writers.Wait()
				require.Equal(t, []string{test.value}, siblings(ctx, t, w.at(1), kv.Eventual, "hot"))
			})
		})
	}
}
