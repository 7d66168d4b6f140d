package snapshot

import (
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/rsm"
)

func TestOnlyABusyNodeWhoseSnapshotIsAheadPauses(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		took time.Duration // by each step
		// commands has the bytes that are applied during each step.
		commands []int64
		pauses   []time.Duration
	}{
		"no commands":           {ms, []int64{0, 0, 0}, nil},
		"commands":              {ms, []int64{1, 1, 1}, []time.Duration{2 * ms, 2 * ms}},
		"a recent command":      {ms, []int64{0, 1, 0, 0}, []time.Duration{2 * ms, 2 * ms}},
		"an old command":        {busyTime, []int64{1, 0, 0}, []time.Duration{maxPause}},
		"a log that grows fast": {ms, []int64{stepBytes/leadRatio + 1, 0, 0}, []time.Duration{2 * ms}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var applied atomic.Int64
				applied.Store(1 << 30) // earlier commands do not count
				var pauses []time.Duration
				p := newPacer(nil, io.Discard, &applied, func(d time.Duration) bool {
					pauses = append(pauses, d)
					time.Sleep(d) // virtual
					return true
				})
				for _, bytes := range c.commands {
					_, err := p.Write(make([]byte, stepBytes))
					require.NoError(t, err)
					time.Sleep(c.took)
					applied.Add(bytes)
				}
				require.Equal(t, c.pauses, pauses)
			})
		})
	}
}

func TestATakersPausesAreNoCostOfTheApplication(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		taker, _ := newTaker(t, 2)
		taker.config.Sleep = func(d time.Duration) bool {
			time.Sleep(d) // virtual
			return true
		}
		taker.config.Write = func(w io.Writer, s *rsm.Snapshot) error {
			_, err := w.Write(make([]byte, stepBytes))
			require.NoError(t, err)
			time.Sleep(time.Millisecond)
			taker.Grow(1)
			_, err = s.WriteTo(w)
			return err
		}
		begun := time.Now()
		require.NoError(t, taker.CompactNow())
		require.Equal(t, (1+pauseRatio)*time.Millisecond, time.Since(begun))
		require.Equal(t, time.Millisecond, taker.last.Load().took)
	})
}
