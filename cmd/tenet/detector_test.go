package main

import (
	"bytes"
	"encoding/csv"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// runDetector runs tenet detector with the arguments.
func runDetector(t *testing.T, input string, args ...string) (string, error) {
	var out bytes.Buffer
	command := newDetector()
	command.SilenceErrors, command.SilenceUsage = true, true
	command.SetArgs(args)
	command.SetIn(strings.NewReader(input))
	command.SetOut(&out)
	err := command.ExecuteContext(t.Context())
	return out.String(), err
}

// TestDetectorPlot draws generated heartbeats, and the same ones from a file.
func TestDetectorPlot(t *testing.T) {
	folder := t.TempDir()
	picture, heartbeats := filepath.Join(folder, "plot.svg"), filepath.Join(folder, "heartbeats.csv")
	_, err := runDetector(t, "", "plot", "--duration", "1h", "--loss", "0.02", "-o", picture, "--keep", heartbeats)
	require.NoError(t, err)
	generated, err := os.ReadFile(picture)
	require.NoError(t, err)
	for _, text := range []string{"<svg ", "prefers-color-scheme", "Timeout", "Chen", "Phi, pause 1s", "2% lost", "timeout 2.1s: detection after 1.592s"} {
		require.True(t, strings.Contains(string(generated), text), text) //nolint:testifylint // the picture is long
	}
	drawn, err := runDetector(t, "", "plot", "--theme", "dark", heartbeats)
	require.NoError(t, err)
	require.Contains(t, drawn[:2000], "of 1 live node over 1h0m0s, from "+heartbeats)

	figures, err := runDetector(t, "", "plot", "--duration", "1h", "--loss", "0.02", "--format", "csv")
	require.NoError(t, err)
	text, err := os.ReadFile(heartbeats)
	require.NoError(t, err)
	read, err := runDetector(t, string(text), "plot", "--format", "csv", "-")
	require.NoError(t, err)
	want, err := csv.NewReader(strings.NewReader(figures)).ReadAll()
	require.NoError(t, err)
	got, err := csv.NewReader(strings.NewReader(read)).ReadAll()
	require.NoError(t, err)
	require.Equal(t, want, got)
}

func TestDetectorPlotRefuses(t *testing.T) {
	_, err := runDetector(t, "", "draw")
	require.ErrorContains(t, err, "unknown command")
	for _, test := range []struct {
		args  string
		input string
		err   string
	}{
		{"--format png", "", "expected svg or csv"},
		{"--theme blue", "", "expected auto, light or dark"},
		{"--loss 2", "", "expected at least 0 and less than 1"},
		{"--jitter 1s -", "1\n2\n", "--jitter is for generated heartbeats"},
		{"-", "what\nis\nthis\n", `line 1: time "what"`},
		{"--node-column peer -", "1,a\n2,a\n", `--node-column "peer"`},
		{"--decimal ,", "", "need a FILE"},
		{"nowhere.csv", "", "nowhere.csv"},
		{"--duration 10m --acceptable-pause=-1s", "", "Pause is -1s"},
		{"--duration 10m --acceptable-pause 1s,2s,3s,4s,5s", "", "expected at most 4"},
		{"--duration 1s", "", "the duration is 1s"},
	} {
		_, err := runDetector(t, test.input, append([]string{"plot"}, strings.Fields(test.args)...)...)
		require.ErrorContains(t, err, test.err, test.args)
	}
}
