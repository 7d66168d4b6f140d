package main

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestSpecCheckWritesDumps(t *testing.T) {
	writeRetry(t)
	for _, c := range []struct{ args, file, want string }{
		{"-dump states", "states.dump", "State 6:\n"},
		{"-dump dotted.dump", "dotted.dump", "State 6:\n"},
		{"-dump dot out/plain", "out/plain.dot", `[label="",color="black"`},
		{"-dump dot,actionlabels,colorize,snapshot colors.dot", "colors.dot", `[label="Flip",color="2"`},
		{"--dump labels.dot", "labels.dot", `[label="Flip",color="black"`},
	} {
		code, out, errs := tenet(t, "", strings.Fields("spec check -config Small "+c.args+" Retry.tla")...)
		require.Zero(t, code, "%s: %s%s", c.args, out, errs)
		text, err := os.ReadFile(c.file)
		require.NoError(t, err)
		require.Contains(t, string(text), c.want, c.args)
	}
}

func TestOnlyTLCsCommandLineGetsItsSummary(t *testing.T) {
	writeRetry(t)
	_, out, _ := tenet(t, "", "spec", "check", "Retry.tla", "-config", "Small")
	require.Contains(t, out, "Model checking completed. No error has been found.")
	require.Contains(t, out, "6 distinct states found, 0 states left on queue.")
	_, out, _ = tenet(t, "", "spec", "check", "-q", "Retry.tla", "--config", "Small")
	require.NotContains(t, out, "Model checking completed")
}

func TestValueLimit(t *testing.T) {
	const mib, gib = 1 << 20, 1 << 30
	for _, c := range []struct{ memory, available, value, growth int64 }{
		{0, 8 * gib, 2 * gib, 6 * gib},
		{100 * mib, 8 * gib, 100 * mib, 316 * mib},
		{1, 8 * gib, 64 * mib, 208 * mib},
		{4 * gib, 8 * gib, 4 * gib, 6 * gib},
		{16 * gib, 8 * gib, 16 * gib, 20 * gib},
	} {
		l := valueLimit(c.memory, c.available, 2)
		require.Equal(t, []int64{c.value, c.growth}, []int64{l.Value, l.Growth}, c)
	}
}
