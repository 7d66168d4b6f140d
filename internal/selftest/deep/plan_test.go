package main

import (
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"
)

func TestSlicesHoldEachCheckThatFitsOnce(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var all []check
		var fit []string
		known := results{}
		for i, seconds := range rapid.SliceOf(rapid.IntRange(1, sliceTime+100)).Draw(t, "seconds") {
			all = append(all, check{name: fmt.Sprint(i)})
			if known[fmt.Sprint(i)] = (result{seconds: seconds}); seconds <= sliceTime {
				fit = append(fit, fmt.Sprint(i))
			}
		}
		cut := known.slices(all)
		require.Equal(t, fit, names(slices.Concat(cut...)))
		for n, slice := range cut {
			sum := 0
			for i := range slice {
				sum += known.seconds(&slice[i])
			}
			require.LessOrEqual(t, sum, sliceTime)
			if n+1 < len(cut) {
				require.Greater(t, sum+known.seconds(&cut[n+1][0]), sliceTime, "the slice is not full")
			}
		}
	})
}

// smallTier has a check in each state.
func smallTier() *tier {
	app, lib := []input{code("app")}, []input{code("lib")}
	d := newTier(smallTree(nil), []check{
		{name: "a/current", inputs: lib},
		{name: "a/partial", inputs: lib},
		{name: "a/recent", inputs: app},
		{name: "b/old", inputs: lib},
		{name: "b/unrecorded", inputs: []input{everything}},
		{name: "c/failed"},
		{name: "c/new", inputs: lib, needs: []string{"$NO_SUCH_DATA"}},
	}, nil)
	d.results = results{
		"a/current":    {outcome: pass, seconds: 10, inputs: d.hashes["a/current"]},
		"a/partial":    {outcome: partial, seconds: 20, inputs: d.hashes["a/partial"]},
		"a/recent":     {outcome: pass, seconds: 1, inputs: "other", time: time.Unix(2, 0)},
		"b/old":        {outcome: partial, seconds: 100, inputs: "other", time: time.Unix(1, 0)},
		"b/unrecorded": {outcome: unrecorded, seconds: sliceTime},
		"c/failed":     {outcome: fail, seconds: sliceTime + 1, inputs: "other", seed: 7, length: fullLength},
	}
	return d
}

func parseOptions(args ...string) (*options, error) {
	o, flags := &options{}, flag.NewFlagSet("deep", flag.ContinueOnError)
	o.register(flags)
	if err := flags.Parse(args); err != nil {
		return nil, err
	}
	return o, o.validate(flags)
}

func TestChoose(t *testing.T) {
	t.Setenv("FUZZTIME", "")
	d := smallTier()
	for _, c := range []struct{ flags, changed, want, err string }{
		{want: strings.Join(names(d.checks), " ")},
		{flags: "-slice 0", want: "a/current a/partial a/recent b/old"},
		{flags: "-slice 7", want: "b/unrecorded"},
		{flags: "-stale", want: "c/new b/unrecorded b/old a/recent"},
		{flags: "-stale -full", want: "c/new c/failed b/unrecorded b/old a/recent a/partial"},
		{flags: "-list -status", err: "give one"},
		{changed: "lib/lib.go", want: "a/current b/old a/partial a/recent b/unrecorded"},
		{flags: "-stale", changed: "./lib/deleted.go\r\n", want: "a/recent b/old b/unrecorded"},
		{changed: "lib/lib_test.go\nlibs/lib.go", want: "b/unrecorded"},
		{changed: "lib/README.md\n" + resultsFile},
		{changed: "\n"},
		{flags: "-only ^[ab] -shard 1/2", want: "a/partial b/old"},
		{flags: "-only e{2}", err: "matches no check"},
		{flags: "-only (", err: "-only: error parsing"},
		{flags: "-slice -3", err: "expected 0 or more"},
		{flags: "-shard 7/8", err: "has no check"},
		{flags: "-shard 2/2", err: "expected K/N"},
		{flags: "-shard 0/2x", err: "expected K/N"},
		{flags: "-changed missing", err: "-changed: open missing"},
		{flags: "-changed main.go", err: "is not a list of paths"},
		{changed: "/lib/lib.go", err: "is absolute"},
		{flags: "-budget -1s", err: "expected a positive duration"},
		{flags: "-budget 1s -full", err: "leave one out"},
		{flags: "-search", err: "give a -budget"},
		{flags: "-search -budget 1s -seed 3", err: "would repeat the same runs"},
		{flags: "-search -budget 1s", err: "no selected check is a random search"},
		{flags: "-gate -stale", err: "has no results"},
		{flags: "raft", err: "unexpected argument"},
	} {
		args := strings.Fields(c.flags)
		if c.changed != "" {
			list := filepath.Join(t.TempDir(), "changes")
			require.NoError(t, os.WriteFile(list, []byte(c.changed), 0o600))
			args = append(args, "-changed", list)
		}
		var chosen []check
		o, err := parseOptions(args...)
		if err == nil {
			chosen, err = o.choose(io.Discard, d, d.checks)
		}
		if c.err != "" {
			require.ErrorContains(t, err, c.err)
			continue
		}
		require.NoError(t, err)
		require.Equal(t, c.want, strings.Join(names(chosen), " "), "%+v", c)
	}
}

func TestASweepRetriesAFailureOnlyAfterAChange(t *testing.T) {
	d := smallTier()
	for inputs, want := range map[string]bool{d.hashes["c/failed"]: false, "other": true} {
		d.results["c/failed"] = result{outcome: fail, inputs: inputs, length: shortLength}
		require.Equal(t, want, d.due(named(t, d.checks, "c/failed"), shortLength))
	}
}

func TestAnotherFuzzTimeIsNotRecorded(t *testing.T) {
	t.Setenv("FUZZTIME", "1s")
	_, err := parseOptions("-full")
	require.ErrorContains(t, err, "FUZZTIME")
	_, err = parseOptions("-record=false")
	require.NoError(t, err)
}

func TestABudgetSkipsWhatDoesNotFit(t *testing.T) {
	d := smallTier()
	require.Equal(t, []string{"c/new", "a/recent"}, names(d.within(d.sweep(d.checks, shortLength), 2*time.Minute)))
}

func TestStatus(t *testing.T) {
	d := smallTier()
	var out strings.Builder
	require.False(t, d.status(&out, d.checks))
	require.Contains(t, out.String(), "7 deterministic checks: 1 current, 1 partial, 3 stale (2 outdated, 1 unrecorded), 1 failed, 1 new")
	require.Contains(t, out.String(), "-only '^c/failed$' -seed 7 -full")
	for _, c := range d.checks {
		require.Equal(t, c.name != "c/failed" && c.name != "c/new", d.status(io.Discard, []check{c}), c.name)
	}
}

func TestARandomSearchIsNeverCurrent(t *testing.T) {
	d := newTier(smallTree(nil), random(check{name: "a/today"}, check{name: "a/before"}), nil)
	tried := effort{cpu: 2 * time.Minute, seeds: []uint64{1, 2, 3}, failed: []uint64{2}}
	d.results = results{
		"a/today":  {outcome: pass, seconds: 1, inputs: d.hashes["a/today"], effort: tried},
		"a/before": {outcome: pass, seconds: 1, inputs: "other", effort: tried},
	}
	var out strings.Builder
	require.True(t, d.status(&out, d.checks))
	require.Contains(t, out.String(), "0 deterministic checks: 0 current")
	require.Contains(t, out.String(), "2 random searches: 1 searched, 1 stale")
	require.Contains(t, out.String(), "have run 3 seeds in 2 CPU-minutes, and 1 seeds have failed")
	require.Equal(t, []string{"a/before"}, names(d.sweep(d.checks, shortLength)))
}
