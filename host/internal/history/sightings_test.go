package history

import (
	"log/slog"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

func TestASilenceOutlastsARestart(t *testing.T) {
	dir := disktest.New(1).Folder()
	start := time.Unix(1000, 0)
	before := New(nil, dir, slog.New(slog.DiscardHandler))
	require.NoError(t, before.Load(start))
	before.RecordSighting(2, start, time.Second)
	before.RecordSighting(3, start, time.Second)
	before.ForgetProgress([]machine.NodeID{3})
	before.Flush()

	after := New(nil, dir, slog.New(slog.DiscardHandler))
	require.NoError(t, after.Load(start.Add(time.Hour)))
	want := map[machine.NodeID]time.Duration{2: time.Hour + time.Second}
	require.Equal(t, want, after.Silences(start.Add(time.Hour)))
}

func TestAJumpOfTheClockIsNoSilence(t *testing.T) {
	for _, jump := range []time.Duration{time.Hour, -time.Hour} {
		start := time.Unix(100_000, 0)
		h := New(nil, disktest.New(1).Folder(), slog.New(slog.DiscardHandler))
		require.NoError(t, h.Load(start))
		h.RecordSighting(2, start, time.Second)

		// The monotonic clock stands still, while the wall clock reads start + jump.
		h.clock.monotonic = start.Add(jump)
		require.Equal(t, time.Second, h.Silences(start.Add(jump))[2])
	}
}

func TestAPeerThatStaysSilentCausesNoWrite(t *testing.T) {
	start := time.Unix(1000, 0)
	h := New(nil, disktest.New(1).Folder(), slog.New(slog.DiscardHandler))
	require.NoError(t, h.Load(start))
	h.RecordSighting(2, start, 0)
	h.Flush()

	h.RecordSighting(2, start.Add(time.Minute), time.Minute)
	require.False(t, h.dirty)
}
