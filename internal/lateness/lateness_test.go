package lateness

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

var start = time.Unix(1e9, 0)

func idleDisk() Disk { return Disk{} }

// play takes one letter for each second, and returns whether calls are failing after them.
func play(story string) bool {
	m := New(start, idleDisk)
	now := start
	call := func(count int, took, timeout time.Duration, succeeded bool) {
		for range count {
			m.Observe(now.Add(-took), took, timeout, succeeded)
		}
	}
	for _, letter := range story {
		switch letter {
		case 'x': // a timeout
			call(1, time.Second, time.Second, false)
		case 'o': // a success
			call(1, 900*time.Millisecond, time.Second, true)
		case 'l': // a success that its caller hardly gets
			call(1, 901*time.Millisecond, time.Second, true)
		case 'h': // half of the calls time out
			call(50, time.Second, time.Second, false)
			call(50, time.Millisecond, time.Second, true)
		case 'c': // a timeout among calls that are canceled or shed, or have no deadline
			call(1, time.Second, time.Second, false)
			call(100, time.Millisecond, time.Second, false)
			call(100, time.Minute, 0, true)
		case 'e': // only such calls
			call(100, time.Millisecond, time.Second, false)
			call(100, time.Minute, 0, false)
		case 's': // a timeout that is too short
			call(100, 99*time.Millisecond, 99*time.Millisecond, false)
		}
		now = now.Add(time.Second)
	}
	_, failing := m.Failing(now)
	return failing
}

func TestRule(t *testing.T) {
	for story, want := range map[string]bool{
		"":                              false,
		"xxxxx":                         false,
		"xxxxxx":                        true,
		"ooooooooooxxxxxx":              true,
		"llllll":                        true,
		"hhhhhhhhhh":                    false,
		"cccccc":                        true,
		"eeeeeeeeee":                    false,
		"ssssssssss":                    false,
		"xxxxxoooooxxxxx":               false,
		"xxxxxxxxxxoooo":                true,
		"xxxxxxxxxxooooo":               false,
		"x....x....x....x....x....x":    true,
		"xxxxxxxxxx.............":       true,
		"xxxxxxxxxx..............":      false,
		"xxxxxxxxxx..............xxxxx": false,
	} {
		require.Equal(t, want, play(story), story)
	}
}

func TestFailureDescribesOnlyTheFault(t *testing.T) {
	disk := Disk{Writes: 1e6, Took: 1e6 * time.Millisecond}
	m := New(start, func() Disk { return disk })
	now := start
	for range 20 {
		m.Observe(now.Add(-time.Second), time.Second, time.Second, false)
		m.Observe(now.Add(-time.Second), time.Second, time.Second, false)
		m.Observe(now, 0, time.Second, true)
		disk.Writes++
		disk.Took += 900 * time.Millisecond
		now = now.Add(time.Second)
	}
	f, _ := m.Failing(now)
	require.Equal(t, Failure{Late: 20, Calls: 30, Timeout: time.Second, DiskWrite: 900 * time.Millisecond}, f)
}

func TestObserveDoesNotAllocate(t *testing.T) {
	m := New(start, idleDisk)
	now := start
	require.Zero(t, testing.AllocsPerRun(100, func() {
		now = now.Add(300 * time.Millisecond)
		m.Observe(now, 0, time.Second, true)
		m.Observe(start, now.Sub(start), time.Second, false)
	}))
}

// This includes reading the clock, which is the only other cost of a caller.
func BenchmarkObserve(b *testing.B) {
	begun := time.Now()
	m := New(begun, idleDisk)
	for b.Loop() {
		m.Observe(begun, time.Since(begun), time.Hour, true)
	}
}
