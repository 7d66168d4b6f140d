package host

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/metafile"
)

// A node that claims too much stops an older cluster, and one that assumes too
// little gives way to a younger one.
func TestDatesEncloseTheAgeWhenTheClockJumps(t *testing.T) {
	const day, uptime = 24 * time.Hour, time.Hour
	founded := time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct{ age, offset, jump time.Duration }{ // age and offset at the start
		"forward":                     {10 * day, 0, 100 * day},
		"back":                        {10 * day, 0, -9 * day},
		"back to before the founding": {10 * day, 0, -100 * day},
		"a slow clock is corrected":   {10 * day, -9 * day, 9 * day},
		"a fast clock is corrected":   {10 * day, 9 * day, -9 * day},
		"a clock is unset":            {10 * day, -100 * day, 0},
		"an unset clock is set":       {10 * day, -100 * day, 100 * day},
		"in the founding process":     {0, 0, 100 * day},
	} {
		folder, started := disktest.New(1).Folder(), founded.Add(c.age+c.offset)
		require.NoError(t, metafile.WriteJSON(folder, historyFile, datesOf(founded, founded)))
		y := history{clock: jumpDetector{monotonic: started.Add(c.jump), wall: started}, fresh: c.age == 0}
		require.NoError(t, y.load(folder, started))
		now := started.Add(uptime + c.jump)
		d := y.datesAt(now)
		require.GreaterOrEqual(t, now.Sub(d.Founded), c.age+uptime, name)
		require.LessOrEqual(t, now.Sub(d.Claimed), c.age+uptime, name)
		require.GreaterOrEqual(t, now.Sub(d.Claimed), uptime, name)
		require.Equal(t, y.fresh, d.Founded.Equal(d.Claimed), name)
		require.Equal(t, d, y.datesAt(now), "%s: a jump counts once", name)
	}
}
