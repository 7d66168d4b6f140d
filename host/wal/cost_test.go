package wal

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"
)

// TestSummariesCostAConstantFactor uses a group whose state is its last
// records. The state is much larger than a segment, and the group calls Replace
// whenever it is asked.
func TestSummariesCostAConstantFactor(t *testing.T) {
	scenario(t, func(n *node) {
		const live, size = 400, 100
		record := strings.Repeat("r", size)
		state := make([]string, live)
		for i := range state {
			state[i] = record
		}
		summaries, most := 0, 0
		before := n.log.Stats().Bytes
		const appended = 10_000
		for range appended {
			n.append(record)
			if len(n.asked) > 0 {
				n.asked = nil
				n.log.Replace(1, texts(state...))
				synctest.Wait()
				summaries++
			}
			most = max(most, n.log.Stats().Segments)
		}
		// A frame of one record has 37 bytes more, and its end is aligned.
		factor := float64(n.log.Stats().Bytes-before) / (appended * (size + 44))
		t.Logf("%d summaries, at most %d segments, %.2f times the bytes of the records", summaries, most, factor)
		require.Positive(t, summaries)
		require.Less(t, factor, 2.0)
		require.Less(t, most, 3*live*size/4096+6, "the log does not grow")
	})
}

// On a slow disk the parts are small. Here each takes a segment of its own, so a
// summary alone spans more segments than twice its size would fill.
func TestASummaryDoesNotCauseTheNextOne(t *testing.T) {
	scenario(t, func(n *node) {
		const live, size = 100, 150
		n.segmentBytes = leastSegmentBytes
		n.load(nil)
		n.log.partBytes = 2 * size
		record := strings.Repeat("r", size)
		for round := range 3 {
			before := n.log.Stats().Bytes
			for n.asked = nil; len(n.asked) == 0; {
				n.append(record)
				require.Less(t, n.log.Stats().Segments, live+10, "the log does not grow")
			}
			if round > 0 { // the headers of the summary's frames count too
				require.Greater(t, n.log.Stats().Bytes-before, uint64(live*size*3/4))
			}
			n.log.Replace(1, texts(slices.Repeat([]string{record}, live)...))
			synctest.Wait()
		}
	})
}

func TestReplacementsAloneMoveAnIdleGroupAlong(t *testing.T) {
	scenario(t, func(n *node) {
		state := texts(slices.Repeat([]string{strings.Repeat("r", 1000)}, 10)...)
		n.log.Replace(2, state)
		for range 50 {
			n.log.Replace(1, state)
			synctest.Wait()
			if slices.Contains(n.asked, 2) {
				n.log.Replace(2, state)
			}
			n.asked = nil
			require.Less(t, n.log.Stats().Segments, 20, "the log does not grow")
		}
	})
}

// Each run writes less than twice the state.
func TestFrequentRestartsDoNotPostponeSummaries(t *testing.T) {
	scenario(t, func(n *node) {
		record := strings.Repeat("r", 1000)
		state := texts(slices.Repeat([]string{record}, 10)...)
		n.log.Replace(1, state)
		for range 10 {
			for range 15 {
				if n.append(record); len(n.asked) > 0 {
					n.asked = nil
					n.log.Replace(1, state)
					synctest.Wait()
				}
			}
			require.Less(t, n.log.Stats().Segments, 15, "the log does not grow")
			n.restart(n.disk.Kill)
		}
	})
}

func TestAppendDoesNotAllocate(t *testing.T) {
	scenario(t, func(n *node) {
		n.log.o.Persisted = nil // must not be called: the disk hangs
		n.disk.Stall("*.wal")
		records := texts("a", "b")
		n.log.Append(2, 1, records)
		synctest.Wait()
		for range 1000 { // until the buffer is large enough
			n.log.Append(1, 1, records)
		}
		n.log.mu.Lock()
		n.log.frames[0].buf = n.log.frames[0].buf[:frameHeader]
		n.log.mu.Unlock()
		require.Zero(t, testing.AllocsPerRun(500, func() { n.log.Append(1, 1, records) }))
		n.disk.Kill()
	})
}

// The group is like Raft with large commands: it takes a snapshot after each segment,
// and keeps a quarter of that.
func TestTheEntriesBeforeASnapshotAreRarelyWrittenAgain(t *testing.T) {
	scenario(t, func(n *node) {
		const snapshots, between, kept = 7, 16, 4
		n.segmentBytes = 17 << 20
		n.load(nil)
		entries := slices.Repeat([]string{strings.Repeat("e", 1<<20)}, between)
		rewrites := 0
		for range snapshots {
			for _, e := range entries {
				n.append(e)
			}
			require.LessOrEqual(t, n.log.Stats().Segments, 5)
			if n.log.Reclaimable(1) {
				n.log.Replace(1, texts(entries[:kept]...))
				synctest.Wait()
				rewrites++
			}
		}
		require.Empty(t, n.asked, "a rewrite between two snapshots would be larger")
		require.Equal(t, 2, rewrites)
	})
}
