//go:build extended

package released

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A logFixture is the data directory of a loneNode.
type logFixture struct {
	name string
	// segmentBytes is the setting with which the release wrote it.
	segmentBytes int64
	// check asserts that the files are in the state that the name promises.
	check func(*env)
}

var logFixtures = []logFixture{
	{"segments-stopped", 64 << 10, checkStoppedLog},
	{"segments-recycled", 64 << 10, checkRecycledLog},
	{"segments-unfinished", 1 << 20, checkUnfinishedLog},
	{"segments-default", 0, checkDefaultLog},
}

// A log keeps its records, and goes on through the segments that the release has
// prepared. That also holds if the segments that follow have the default size.
func TestLogSegments(t *testing.T) {
	for _, f := range logFixtures {
		t.Run(f.name, func(t *testing.T) {
			forEachDirectory(t, f.name, func(e *env) {
				f.check(e)
				e.segmentBytes = f.segmentBytes
				continueLog(e)
			})
		})
		if f.segmentBytes == 0 {
			continue
		}
		t.Run(f.name+"-then-default", func(t *testing.T) {
			forEachDirectory(t, f.name, func(e *env) {
				e.segmentBytes = 0
				continueLog(e)
			})
		})
	}
}

// continueLog writes until the release's segments are full, and then until they
// are removed. It compares the journal after each restart.
func continueLog(e *env) {
	want := e.read(e.name + ".txt")
	released := e.segments(1)
	isReleased := func(segment string) bool { return slices.Contains(released, segment) }
	segments := e.logFiles("*.wal")
	step := len(segments[len(segments)-1]) / 16 // the last one is the largest
	restart := func(write func(loneNode)) {
		e.runLoneNode(func(n loneNode) {
			require.False(e, must(n.Status()).Log.Corrupt)
			require.Equal(e, want, n.text())
			write(n)
			want = n.text()
		})
	}

	// Without a new snapshot, the next start has to read old and new segments.
	e.snapshotBytes = snapshotNever
	restart(func(n loneNode) {
		// This overfills the current segment and the prepared one.
		for range 2*16 + 1 {
			n.grow("<new>", step)
		}
		require.NotContains(e, released, slices.Max(e.segments(1)))
	})

	e.snapshotBytes = snapshotOften
	restart(func(n loneNode) {
		for i := 0; slices.ContainsFunc(e.segments(1), isReleased); i++ {
			require.Less(e, i, 100, "the release's segments are never removed")
			n.grow("<new>", step)
			settle()
		}
	})
	restart(func(loneNode) {})
}

// stageEnd is the offset in a segment at which its stage ends.
const stageEnd = 12 << 10

// checkStoppedLog expects at least three segments in use, a prepared one, and a
// spare file.
func checkStoppedLog(e *env) {
	require.NotEmpty(e, e.logFiles("*.spare"))
	segments := e.logFiles("*.wal")
	require.GreaterOrEqual(e, len(segments), 4)
	current := segments[len(segments)-2]
	require.Greater(e, strings.LastIndex(current, lastCommand), stageEnd)
}

// checkRecycledLog expects a killed node whose current and prepared segments
// still have frames of their earlier use.
func checkRecycledLog(e *env) {
	segments := e.logFiles("*.wal")
	require.GreaterOrEqual(e, len(segments), 3)
	current, prepared := segments[len(segments)-2], segments[len(segments)-1]
	require.Greater(e, strings.LastIndex(current, staleWord), strings.LastIndex(current, liveWord))
	require.Positive(e, strings.Count(prepared, staleWord))
	requireLastCommandIsStaged(e, current)
}

// checkUnfinishedLog expects a node that was killed while it filled its next
// segment with zeros.
func checkUnfinishedLog(e *env) {
	unfinished := e.logFiles("new")
	require.Len(e, unfinished, 1)
	segments := e.logFiles("*.wal")
	current := segments[len(segments)-1]
	require.Less(e, len(unfinished[0]), len(current))
	requireLastCommandIsStaged(e, current)
}

// checkDefaultLog expects a killed node with two segments, which are nearly empty.
func checkDefaultLog(e *env) {
	var sizes []int
	segments := e.logFiles("*.wal")
	for _, segment := range segments {
		sizes = append(sizes, len(segment))
	}
	if e.release == release234cdcbd.name {
		require.Equal(e, []int{64 << 20, 64 << 20}, sizes)
	} else {
		require.Equal(e, []int{512 << 10, 1 << 20}, sizes) // they grow
	}
	requireLastCommandIsStaged(e, segments[0])
}

// requireLastCommandIsStaged shows that the command is not yet in the segment's
// frame area.
func requireLastCommandIsStaged(e *env, segment string) {
	at := strings.LastIndex(segment, lastCommand)
	require.Positive(e, at)
	require.Less(e, at, stageEnd)
}
