//go:build extended

package recovery_test

import (
	"flag"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/recovery"
	"github.com/tenet-go/tenet/replicated/replicatedtest"
)

var trials = flag.Int("trials", 1, "how many clusters TestSideBySide runs")

var rows = []string{
	survived, lost, messages, ofPrimary, syncs, messagesBusy, syncsBusy, applies, latency, readLatency, detected, takenOver, answered, returned, backupLost,
}

// TestSideBySide gives each strategy the same clients, network and crashes, and prints
// the table of bench/recovery/README.md. Time is virtual: a message takes 1 to 2 ms,
// and a disk no time.
func TestSideBySide(t *testing.T) {
	all := map[recovery.Strategy]figures{}
	for _, s := range strategies {
		f := figures{}
		for trial := range *trials {
			runOn(t, s, replicatedtest.Config{Seed: uint64(trial)}, func(_ *testing.T, c cluster) {
				c.slowLinks()
				c.costs(f)
				c.failover(f, time.Duration(trial)*37*time.Millisecond)
			})
		}
		runOn(t, s, replicatedtest.Config{Nodes: 5}, func(_ *testing.T, c cluster) { c.attrition(f) })
		require.Equal(t, []float64{2}, f[survived], s)
		require.Equal(t, []float64{0}, slices.Compact(slices.Clone(f[lost])), s)
		all[s] = f
	}
	var table strings.Builder
	table.WriteString("\n| | PrimaryBackup | Chain | Replay | Consensus |\n|---|--:|--:|--:|--:|")
	for _, row := range rows {
		fmt.Fprintf(&table, "\n| %s |", row)
		for _, s := range strategies {
			format := " %.2g |"
			if all[s].median(row) >= 10 {
				format = " %.0f |"
			}
			fmt.Fprintf(&table, format, all[s].median(row))
		}
	}
	t.Log(table.String())
	requirePageHasCounts(t, all)

	usual, chain, replay := all[recovery.PrimaryBackup], all[recovery.Chain], all[recovery.Replay]
	require.Less(t, chain.median(ofPrimary), usual.median(ofPrimary)*0.6)
	require.Less(t, chain.median(readLatency), usual.median(readLatency)/10)
	require.InDelta(t, 1, replay.median(applies), 0.01)
}

// requirePageHasCounts compares the page with the rows that are counted, and that
// do not depend on how many commands share a batch. The tolerance covers rounding,
// and the heartbeats that happen to fall into the measurement.
func requirePageHasCounts(t *testing.T, all map[recovery.Strategy]figures) {
	page, err := os.ReadFile("../bench/recovery/README.md")
	require.NoError(t, err)
	for _, row := range []string{survived, lost, messages, ofPrimary, syncs, applies} {
		_, rest, found := strings.Cut(string(page), "| "+row+" |")
		require.True(t, found, "the page has no row %q", row)
		cells := strings.Split(rest, "|")
		for i, s := range strategies {
			stated, err := strconv.ParseFloat(strings.TrimSpace(cells[i]), 64)
			require.NoError(t, err)
			require.InDelta(t, all[s].median(row), stated, 0.25, "the page's %q of %v", row, s)
		}
	}
}
