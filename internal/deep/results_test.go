package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestResultsSurviveTheFile(t *testing.T) {
	known := results{
		"a": {outcome: unrecorded, seconds: 3},
		"b": {outcome: fail, seconds: 4, inputs: "00ff", commit: "abc+", time: time.Unix(5, 0).UTC(), seed: 6, length: fullLength, note: "exit status 1"},
	}
	again, err := parseResults(known.format())
	require.NoError(t, err)
	require.Equal(t, known, again)
}

func TestMalformedResults(t *testing.T) {
	for line, want := range map[string]string{
		"<<<<<<< HEAD":               "a merge conflict",
		"b":                          "too few columns",
		"a unrecorded 2":             "a second result of a",
		"b ok 1":                     `unknown outcome "ok"`,
		"b pass soon":                `"soon" is not a positive number`,
		"b pass 1":                   "too few columns",
		"b pass 1 h c today 1 short": `"today" is not a time`,
		"b pass 1 h c 2026-01-02T03:04:05Z x full": `"x" is not a seed`,
		"b pass 1 h c 2026-01-02T03:04:05Z 1 long": `unknown length "long"`,
	} {
		_, err := parseResults("a unrecorded 1\n" + line)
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
