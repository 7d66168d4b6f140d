//go:build unix

package main

import (
	"bytes"
	"context"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func newRunner(t *testing.T, limit time.Duration) (*runner, *bytes.Buffer) {
	t.Helper()
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("the deep tier needs bash: install it")
	}
	var out bytes.Buffer
	return &runner{out: &out, env: []string{"SEEN=yes"}, limit: func(*check) time.Duration { return limit }, took: times{}}, &out
}

func TestOutcomes(t *testing.T) {
	const fuzzed = `printf 'fuzz: elapsed\n--- FAIL: FuzzX (4.1s)\n    %s\nFAIL\n' `
	for _, c := range []struct {
		check
		strict, ok bool
		out        string
	}{
		{check: check{command: "echo $SEEN", expect: "yes"}, ok: true, out: "2 passed, 0 failed, 0 skipped"},
		{check: check{command: "echo '--- PASS: A'; echo why; exit 3"}, out: "exit status 3\n$ echo '--- PASS: A'; echo why; exit 3\nwhy\n"},
		{check: check{command: "echo no tests to run", expect: passed}, out: "the output does not match"},
		{check: check{command: "exit 1", needs: []string{"no-such-program", "$NO_SUCH"}}, ok: true, out: "SKIPPED: it needs [no-such-program $NO_SUCH]"},
		{check: check{command: "true", needs: []string{"no-such-program"}}, strict: true, out: "1 passed, 1 failed, 0 skipped"},
		{check: check{command: fuzzed + "'context deadline exceeded'; exit 1"}, ok: true},
		{check: check{command: fuzzed + "'--- FAIL: FuzzX: context deadline exceeded'; exit 1"}},
	} {
		r, out := newRunner(t, time.Hour)
		r.strict, c.name = c.strict, "first"
		require.Equal(t, c.ok, r.run(t.Context(), []check{c.check, {name: "second", command: "true"}}), out)
		require.Contains(t, out.String(), c.out)
		require.Contains(t, r.took, "second", "a failure does not stop the run")
		require.Equal(t, !c.ok, strings.Contains(out.String(), "FAILED: first"))
	}
}

func TestAHangingCheckFails(t *testing.T) {
	r, out := newRunner(t, 50*time.Millisecond)
	require.False(t, r.run(t.Context(), []check{{name: "hangs", command: "sleep 3600"}}))
	require.Contains(t, out.String(), "no result within 50ms")
	require.Empty(t, r.took)
}

func TestAnInterruptedRunFails(t *testing.T) {
	r, out := newRunner(t, time.Hour)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.False(t, r.run(ctx, []check{{name: "first", command: "true"}, {name: "second", command: "true"}}))
	require.Contains(t, out.String(), "interrupted")
	require.NotContains(t, out.String(), "second")
}
