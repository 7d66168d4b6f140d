//go:build extended

package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	recorder "github.com/tenet-go/tenet/tla/record"
)

func TestSpecTraceRecording(t *testing.T) {
	dir, token := t.TempDir(), ""
	for _, name := range []string{"a", "b", "c"} { // c counts wrongly
		r, err := recorder.Open(dir, name)
		require.NoError(t, err)
		require.NoError(t, errors.Join(r.Observe(token), r.Record("Up", recorder.Var("x").Is(min(2, int(name[0]-'a')+1))), r.Close()))
		token = r.Token()
	}
	for _, c := range []struct {
		args string
		code int
		want string
	}{
		{"@a.ndjson", exitHolds, "1 event in 1 file, 2 states searched"},
		{"--behavior @b.ndjson @a.ndjson", exitHolds, "b.ndjson:2)\n  /\\ x = 2"},
		{"@", exitViolated, "c.ndjson:2: Up\n"},
		{"--page @page.html @", exitViolated, "page: "},
		{"--page @plain.html testdata/spec/skipping.ndjson", exitViolated, "page: "},
		{"--json @", exitViolated, `"process": "c"`},
		{"--max-states 2 @", 16, "undecided at the limit of 2 states"},
		{"--memory 1KiB @", exitUsage, "at least 32MiB"},
		{"--max-states -1 @", exitUsage, "--max-states -1"},
		{"@b.ndjson", exitUsage, "process a, whose file is missing"},
		{"@a.ndjson @d.ndjson", exitUsage, "d.ndjson"},
		{"@a.ndjson -", exitUsage, `cannot be read from "-"`},
		{"@a.ndjson testdata/spec/counter.ndjson", exitUsage, "counter.ndjson:1: not a line of a recording"},
	} {
		args := strings.Fields("spec trace --module Counter --spec testdata/spec/holds.cfg " + c.args)
		for i := range args {
			args[i] = strings.Replace(args[i], "@", dir+string(filepath.Separator), 1)
		}
		code, out, errs := tenet(t, "", args...)
		require.Equal(t, c.code, code, "%s: %s%s", c.args, out, errs)
		require.Contains(t, out+errs, c.want, c.args)
	}
	page, err := os.ReadFile(filepath.Join(dir, "page.html"))
	require.NoError(t, err)
	require.Contains(t, string(page), `"lanes":["a","b","c"]`)
	require.Contains(t, string(page), `{"from":0,"to":1,"sent":1,"ended":2,`)
}

func TestSpecTraceInvariants(t *testing.T) {
	args := strings.Fields("spec trace --spec testdata/spec/Seats.cfg testdata/spec/oversold.ndjson")
	code, out, _ := tenet(t, "", args...)
	require.Equal(t, exitViolated, code)
	require.Contains(t, out, "oversold.ndjson:3: Sell(2) violates the invariant NotOversold")

	code, out, _ = tenet(t, "", append(args, "--skip-invariants")...)
	require.Equal(t, exitHolds, code)
	require.Contains(t, out, "not checked: NotOversold")
}
