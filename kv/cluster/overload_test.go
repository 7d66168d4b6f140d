package cluster

import (
	"errors"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
	"github.com/tenet-go/tenet/replicated"
)

func TestWeakWritesDoNotPileUpOnAStalledDisk(t *testing.T) {
	for _, level := range []kv.Consistency{kv.Causal, kv.Eventual} {
		simulate(t, 1, small, func(t *testing.T, w *world) {
			w.fill(1, 1)
			keys := w.at(1).Weak(level)
			w.disks[1].Stall("*")
			ctx, errs := within(t, 200*time.Millisecond), make([]error, 100)
			var writers sync.WaitGroup
			for i := range errs {
				writers.Go(func() { errs[i] = keys.Write(ctx, kv.Write{Key: "burst/" + strconv.Itoa(i)}) })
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
