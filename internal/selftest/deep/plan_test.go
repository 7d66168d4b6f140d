//go:build extended

package main

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// smallTier has a check in each state.
func smallTier() *tier {
	app, lib := []input{code("app")}, []input{code("lib")}
	d := newTier(smallTree(nil), []check{
		{name: "a/current", inputs: lib},
		{name: "a/partial", inputs: lib},
		{name: "a/recent", inputs: app},
		{name: "b/old", inputs: lib},
		{name: "b/all", inputs: []input{everything}},
		{name: "c/failed"},
		{name: "c/new", inputs: lib, needs: []string{"$NO_SUCH_DATA"}},
	}, nil)
	d.results = results{
		"a/current": {outcome: pass, seconds: 10, inputs: d.hashes["a/current"]},
		"a/partial": {outcome: partial, seconds: 20, inputs: d.hashes["a/partial"]},
		"a/recent":  {outcome: pass, seconds: 1, inputs: "other", time: time.Unix(2, 0)},
		"b/old":     {outcome: partial, seconds: 100, inputs: "other", time: time.Unix(1, 0)},
		"b/all":     {outcome: pass, seconds: 450, inputs: "other", time: time.Unix(3, 0)},
		"c/failed":  {outcome: fail, seconds: 451, inputs: "other", seed: 7, length: fullLength},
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
		{flags: "-stale", want: "c/new b/old a/recent b/all"},
		{flags: "-stale -full", want: "a/partial c/failed c/new b/old a/recent b/all"},
		{flags: "-spare", want: "b/old a/recent b/all"},
		{flags: "-spare", changed: "app/app.go", want: "a/recent b/all b/old"},
		{flags: "-spare -stale", err: "give one of them"},
		{flags: "-list -status", err: "give one"},
		{changed: "lib/lib.go", want: "a/current b/old a/partial a/recent b/all"},
		{flags: "-stale", changed: "./lib/deleted.go\r\n", want: "a/recent b/old b/all"},
		{changed: "lib/lib_test.go\nlibs/lib.go", want: "b/all"},
		{changed: "lib/README.md\n" + resultsFile},
		{changed: "\n"},
		{flags: "-only ^[ab] -shard 1/2", want: "b/old a/partial a/current a/recent"},
		{flags: "-only e{2}", err: "matches no check"},
		{flags: "-only (", err: "-only: error parsing"},
		{flags: "-shard 7/8", err: "has no check"},
		{flags: "-shard 2/2", err: "expected K/N"},
		{flags: "-shard 0/2x", err: "expected K/N"},
		{flags: "-changed missing", err: "-changed: open missing"},
		{flags: "-changed main.go", err: "is not a list of paths"},
		{changed: "/lib/lib.go", err: "is absolute"},
		{flags: "-budget -1s", err: "expected a positive duration"},
		{flags: "-search", err: "give a -budget"},
		{flags: "-search -budget 1s -seed 3", err: "would repeat the same runs"},
		{flags: "-search -budget 1s", err: "no selected check is a random search"},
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
	require.Contains(t, out.String(), "7 deterministic checks: 1 current, 1 partial, 3 stale, 1 failed, 1 new")
	require.Contains(t, out.String(), "-only '^c/failed$' -seed 7 -full")
	for _, c := range d.checks {
		require.Equal(t, c.name != "c/failed" && c.name != "c/new", d.status(io.Discard, []check{c}), c.name)
	}
}

func TestARandomSearchIsNeverCurrentOrDue(t *testing.T) {
	d := newTier(smallTree(nil), scheduled(search, check{name: "a/today"}, check{name: "a/before"}, check{name: "a/new"}), nil)
	tried := effort{cpu: 2 * time.Minute, seeds: []uint64{1, 2, 3}, failed: []uint64{2}}
	d.results = results{
		"a/today":  {outcome: pass, seconds: 1, inputs: d.hashes["a/today"], effort: tried, time: time.Unix(2, 0)},
		"a/before": {outcome: pass, seconds: 1, inputs: "other", effort: tried, time: time.Unix(1, 0)},
	}
	var out strings.Builder
	require.True(t, d.status(&out, d.checks))
	require.Contains(t, out.String(), "0 deterministic checks: 0 current")
	require.Contains(t, out.String(), "3 random searches: 1 have run on today's code, 1 only on earlier code, 0 failed, 1 new")
	require.Contains(t, out.String(), "have run 3 seeds in 2 CPU-minutes, and 1 seeds have failed")
	require.Empty(t, d.sweep(d.checks, shortLength))
	require.Equal(t, []string{"a/new", "a/before", "a/today"}, names(d.spare(d.checks, nil)))
}

func TestAStaleProofFailsTheGate(t *testing.T) {
	d := newTier(smallTree(nil), []check{{name: "gate/code/proof/a", isProof: true}, {name: "gate/race/a"}}, nil)
	var out strings.Builder
	for _, known := range []results{{}, {"gate/code/proof/a": {outcome: pass, inputs: "other"}}} {
		d.results = known
		require.False(t, d.status(&out, d.checks))
	}
	require.Contains(t, out.String(), "the proof gate/code/proof/a is stale")

	d.results = results{"gate/code/proof/a": {outcome: pass, inputs: d.hashes["gate/code/proof/a"]}}
	require.True(t, d.status(&out, d.checks), "the gate runs its other checks itself")
	for inputs, ok := range map[string]bool{d.hashes["gate/race/a"]: false, "before the fix": true} {
		d.results["gate/race/a"] = result{outcome: fail, inputs: inputs}
		require.Equal(t, ok, d.status(&out, d.checks), "a failure is run again only after a change")
	}
}

func TestSpareTimeDoesNotRepeatWhatHasRunSinceTheChange(t *testing.T) {
	d := newTier(smallTree(nil), scheduled(inTurn,
		check{name: "a/lib", inputs: []input{code("lib")}},
		check{name: "a/app", inputs: []input{code("app")}},
		check{name: "a/oldest", inputs: []input{code("other")}},
	), nil)
	d.results = results{}
	for name, at := range map[string]int64{"a/oldest": 1, "a/app": 2, "a/lib": 3} {
		d.results[name] = result{outcome: pass, inputs: d.hashes[name], time: time.Unix(at, 0)}
	}
	require.Equal(t, []string{"a/app", "a/oldest", "a/lib"}, names(d.spare(d.checks, []string{"lib/lib.go"})))
}

func TestABatchTakesTheNeighborsThatFit(t *testing.T) {
	a, b := &batch{}, &batch{}
	d := newTier(smallTree(nil), []check{{name: "a/1", batch: a}, {name: "a/2", batch: a}, {name: "a/3", batch: a}, {name: "b/1", batch: b}}, nil)
	const each = unknownTime * time.Second
	for _, c := range []struct {
		left      time.Duration
		run, rest []string
	}{
		{9 * each, []string{"a/1", "a/2", "a/3"}, []string{"b/1"}},
		{2 * each, []string{"a/1", "a/2"}, []string{"a/3", "b/1"}},
		{each / 2, nil, []string{"a/2", "a/3", "b/1"}},
	} {
		run, rest := d.nextRun(d.checks, c.left)
		require.Equal(t, c.run, names(run))
		require.Equal(t, c.rest, names(rest))
	}

	bug := d.checks[0]
	bug.suspects = []input{tests("app")}
	require.Greater(t, d.duration([]check{bug}), each, "a bug without a hint needs a baseline")
	bug.hint.Test = "TestA"
	require.Equal(t, each, d.duration([]check{bug}))
}
