package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestScaleSimulate(t *testing.T) {
	t.Chdir(t.TempDir())
	const load = "minute,load\n0,70\n10,280\n20,0\n50,0\n"
	require.NoError(t, os.WriteFile("load.csv", []byte(load), 0o600))
	for _, c := range []struct {
		args string
		code int
		says string
	}{
		{"load.csv", exitHolds, "Wrote the chart to load.scale.svg."},
		{"- -o -", exitHolds, "<title>Scaling for stdin</title>"},
		{"- --output= --capacity 100 --policy hpa --json", exitHolds, `"minutesUnderCapacity": 2.25`},
		{"- --output= --min 0 --why", exitHolds, "00:35:00 reactive: Go from 1 to 0, because there was no load for 15m0s."},
		{"none\x1b\u009b.csv", exitUsage, `none\u001b\u009b.csv`},
		{"load.csv -o ./load.csv", exitUsage, "a file other than the input"},
		{"load.csv --target 0.7", exitUsage, "--target 0.7: expected a percentage"},
		{"load.csv --capacity NaN", exitUsage, "--capacity NaN"},
		{"load.csv --every 0s", exitUsage, "--every 0s"},
		{"load.csv --every 1ns", exitUsage, "the trace lasts 1h0m0s"},
		{"load.csv --min 5 --max 4", exitUsage, "--max 4"},
		{"load.csv --policy magic", exitUsage, "some of hpa, reactive"},
		{"load.csv --load-column cpu", exitUsage, `load.csv: --load-column "cpu"`},
	} {
		code, out, errs := tenet(t, load, strings.Fields("scale simulate "+c.args)...)
		require.Equal(t, c.code, code, "%s: %s", c.args, errs)
		require.Contains(t, out+errs, c.says)
	}
	_, _, errs := tenet(t, "0,5\n60,7\n120,8\n180,9", "scale", "simulate", "-", "--output=")
	require.Contains(t, errs, "like a counter")
	files, err := os.ReadDir(".")
	require.NoError(t, err)
	require.Len(t, files, 2, "the trace and one picture")
}
