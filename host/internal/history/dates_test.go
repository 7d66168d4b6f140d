package history

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/host/internal/layout"
	"github.com/tenet-go/tenet/internal/metafile"
)

// A node that reports too high an age stops an older cluster, and one that assumes too
// little gives way to a younger one.
func TestDatesEncloseTheAgeWhenTheClockJumps(t *testing.T) {
	const day, uptime = 24 * time.Hour, time.Hour
	founded := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct{ age, offset, jump, suspended time.Duration }{ // age and offset at the start
		"forward":                     {10 * day, 0, 100 * day, 0},
		"back":                        {10 * day, 0, -9 * day, 0},
		"back to before the founding": {10 * day, 0, -100 * day, 0},
		"a slow clock is corrected":   {10 * day, -9 * day, 9 * day, 0},
		"a fast clock is corrected":   {10 * day, 9 * day, -9 * day, 0},
		"a clock is unset":            {10 * day, -100 * day, 0, 0},
		"an unset clock is set":       {10 * day, -100 * day, 100 * day, 0},
		"in the founding process":     {0, 0, 100 * day, 0},
		"the founder is suspended":    {0, 0, day, day},
	} {
		dir, started := disktest.New(1).Folder(), founded.Add(c.age+c.offset)
		require.NoError(t, metafile.WriteJSON(dir, layout.HistoryFile, NewDates(founded, founded)))
		h := New(nil, dir, nil)
		require.NoError(t, h.Load(started))
		h.clock.monotonic = started.Add(c.jump) // these times have no monotonic reading
		now, age := started.Add(uptime+c.jump), c.age+uptime+c.suspended
		d := h.DatesAt(now)
		require.GreaterOrEqual(t, now.Sub(d.EarliestFounded), age, name)
		require.LessOrEqual(t, now.Sub(d.LatestFounded), age, name)
		require.GreaterOrEqual(t, now.Sub(d.LatestFounded), uptime, name)
		require.Equal(t, d, h.DatesAt(now), "%s: a jump counts once", name)

		// The next start may have the right time.
		require.WithinRange(t, founded, h.file.EarliestFounded, h.file.LatestFounded, name)
	}
}
