//go:build extended

package main

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/mutants/matrix"
)

func TestResultsSurviveTheFile(t *testing.T) {
	known := results{
		"a": {outcome: pass, seconds: 3, inputs: "00ff", commit: "abc", time: time.Unix(5, 0).UTC(), length: shortLength, hint: matrix.Hint{Package: "a/b", Test: "TestC", Seed: 7}},
		"b": {outcome: fail, seconds: 4, inputs: "00ff", commit: "abc+", time: time.Unix(5, 0).UTC(), seed: 6, length: fullLength, note: "exit status 1"},
		"c": {
			outcome: pass, seconds: 4, inputs: "00ff", commit: "abc", time: time.Unix(5, 0).UTC(), seed: 6, length: shortLength,
			effort: effort{cpu: 61500 * time.Millisecond, seeds: []uint64{9, 6}, failed: []uint64{6}}, note: "ran again with A=b",
		},
	}
	again, err := parseResults(known.format())
	require.NoError(t, err)
	require.Equal(t, known, again)
}

const validLine = "a pass 1 h c 2026-01-02T03:04:05Z 1 short"

func TestMalformedResults(t *testing.T) {
	for line, want := range map[string]string{
		"<<<<<<< HEAD":               "a merge conflict",
		"b":                          "too few columns",
		validLine:                    "a second result of a",
		"b ok 1":                     `unknown outcome "ok"`,
		"b pass soon":                `"soon" is not a positive number`,
		"b pass 1":                   "too few columns",
		"b pass 1 h c today 1 short": `"today" is not a time`,
		"b pass 1 h c 2026-01-02T03:04:05Z x full": `"x" is not a seed`,
		"b pass 1 h c 2026-01-02T03:04:05Z 1 long": `unknown length "long"`,

		"b pass 1 h c 2026-01-02T03:04:05Z 1 short cpu=long":  `"cpu=long" is not the effort`,
		"b pass 1 h c 2026-01-02T03:04:05Z 1 short seeds=1,x": `"seeds=1,x" is not the effort`,
		"b pass 1 h c 2026-01-02T03:04:05Z 1 short by=TestA":  `"by=TestA" does not name a package`,
	} {
		_, err := parseResults(validLine + "\n" + line)
		require.ErrorContains(t, err, "results.txt:2: "+want)
	}
}

func TestWhichResultStays(t *testing.T) {
	failure := result{outcome: fail, seconds: 9, inputs: "h", seed: 1, length: shortLength}
	success := result{outcome: pass, seconds: 9, inputs: "h", seed: 1, length: shortLength}
	for name, c := range map[string]struct {
		old, next result
		want      outcome
		seconds   int
	}{
		"the same seed passes":     {failure, result{outcome: pass, seconds: 2, seed: 1, length: shortLength}, pass, 2},
		"another seed passes":      {failure, result{outcome: pass, seconds: 2, seed: 2, length: shortLength}, fail, 9},
		"a longer run passes":      {failure, result{outcome: pass, seconds: 2, seed: 1, length: fullLength}, pass, 9},
		"a shorter run passes":     {result{outcome: fail, seconds: 9, length: fullLength}, result{outcome: pass, seconds: 2}, fail, 9},
		"cut off earlier":          {result{outcome: partial, seconds: 9, length: fullLength}, result{outcome: partial, seconds: 2}, partial, 9},
		"an early failure":         {success, result{outcome: fail, seconds: 2}, fail, 9},
		"a full run":               {success, result{outcome: pass, seconds: 900, length: fullLength}, pass, 9},
		"cut off on a slow system": {success, result{outcome: partial, seconds: 360, inputs: "h"}, pass, 9},
		"cut off after a change":   {success, result{outcome: partial, seconds: 360, inputs: "g"}, partial, 360},
	} {
		all := results{"a": c.old}
		all.add("a", c.next)
		require.Equal(t, c.want, all["a"].outcome, name)
		require.Equal(t, c.seconds, all["a"].seconds, name)
	}
}

func TestEffortAddsUpUntilTheInputsChange(t *testing.T) {
	all := results{}
	for _, step := range []struct {
		why, inputs   string
		seed          uint64
		outcome, want outcome
		effort        string
	}{
		{"the first run", "h", 1, pass, pass, "cpu=1s seeds=1"},
		{"another seed", "h", 2, pass, pass, "cpu=2s seeds=1,2"},
		{"the same seed adds nothing", "h", 2, pass, pass, "cpu=2s seeds=1,2"},
		{"a failure", "h", 3, fail, fail, "cpu=3s seeds=1,2,3 failed=3"},
		{"another seed does not hide it", "h", 4, pass, fail, "cpu=4s seeds=1,2,3,4 failed=3"},
		{"a pass without a fix leaves a trace", "h", 3, pass, pass, "cpu=4s seeds=1,2,3,4 failed=3"},
		{"other inputs", "g", 5, pass, pass, "cpu=1s seeds=5"},
		{"an edit during the run", changedInputs, 6, pass, pass, "cpu=1s seeds=6"},
		{"two edits are not the same inputs", changedInputs, 7, pass, pass, "cpu=1s seeds=7"},
	} {
		all.add("a", result{
			outcome: step.outcome, inputs: step.inputs, seed: step.seed,
			effort: effortOf(step.seed, step.outcome, time.Second),
		})
		require.Equal(t, step.want, all["a"].outcome, step.why)
		require.Equal(t, step.effort, strings.Join(all["a"].effort.format(), " "), step.why)
	}
}
