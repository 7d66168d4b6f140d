package main

import (
	"context"
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
)

// verifying replaces all protocols for the time of one test.
func verifying(t *testing.T, all ...*evidence.Protocol) {
	t.Helper()
	before := verified
	t.Cleanup(func() { verified = before })
	verified = all
}

func TestVerifyFailsIfARungFails(t *testing.T) {
	for _, c := range []struct {
		outcome  evidence.Outcome
		code     int
		headline string
	}{
		{evidence.Holds, exitHolds, "toy: all that was run holds; 4 not run"},
		{evidence.Undecided, exitUndecided, "toy: undecided"},
		{evidence.Violated, exitViolated, "toy: VIOLATED"},
	} {
		verifying(t, &evidence.Protocol{Name: "toy", Processes: func(context.Context, evidence.Options) evidence.Rung {
			return evidence.Rung{Outcome: c.outcome, Result: "a result", Details: "line 1\nline 2\n", Figures: evidence.Figures{"n": 7}}
		}})
		code, out, errs := tenet(t, "", "verify", "toy")
		require.Equal(t, c.code, code, errs)
		require.Contains(t, out, c.headline)
		require.Contains(t, out, "a result\n      line 1\n      line 2\n")

		code, out, errs = tenet(t, "", "verify", "--json")
		require.Equal(t, c.code, code, errs)
		var ladders []evidence.Ladder
		require.NoError(t, json.Unmarshal([]byte(out), &ladders))
		require.Len(t, ladders[0].Rungs, 5)
		require.InDelta(t, 7, ladders[0].Rungs[3].Figures["n"], 0)
	}
}

func TestVerifyKnowsItsProtocols(t *testing.T) {
	code, _, errs := tenet(t, "", "verify", "threepc")
	require.Equal(t, exitUsage, code)
	require.Contains(t, errs, `no protocol is called "threepc": expected `+strings.Join(protocolNames(verified), " or "))
}

// The first ladder ends only when the second one is climbed, and is still printed
// first.
func TestVerifyClimbsTheParts(t *testing.T) {
	second := make(chan struct{})
	protocol := func(name, within string, processes func()) *evidence.Protocol {
		return &evidence.Protocol{Name: name, Within: within, Processes: func(context.Context, evidence.Options) evidence.Rung {
			processes()
			return evidence.Rung{Outcome: evidence.Holds}
		}}
	}
	verifying(t, protocol("whole", "", func() { <-second }), protocol("other", "", func() {}), protocol("part", "whole", func() { close(second) }))
	code, out, errs := tenet(t, "", "verify", "whole", "part")
	require.Equal(t, exitHolds, code, errs)
	require.Equal(t, []string{"whole:", "whole:", "part:", "part:"}, regexp.MustCompile(`(?m)^\w+:`).FindAllString(out, -1))
}

func TestVerifySelectsChecks(t *testing.T) {
	protocol := func(name string) *evidence.Protocol {
		return &evidence.Protocol{Name: name, Processes: func(_ context.Context, o evidence.Options) evidence.Rung {
			return evidence.Rung{Outcome: evidence.Holds, Result: "ran for " + o.Duration(time.Second, time.Hour).String()}
		}}
	}
	verifying(t, protocol("one"), protocol("other"))
	code, out, errs := tenet(t, "", "verify", "--deep", "--shorten=60", "--only=^other/")
	require.Equal(t, exitHolds, code, errs)
	require.Regexp(t, `^other: \n.* ran for 1m0s\nother: the selected checks hold`, out)

	for args, want := range map[string]string{
		"--only=other/MCTypo": `--only "other/MCTypo" matches no check: with --deep=false, other has other/processes`,
		"one --only=other":    "matches no check",
		"--only=(":            "--only: error parsing",
		"--shorten=2":         "add --deep",
		"--deep --shorten=0":  "--shorten 0: expected 1 or more",
	} {
		code, _, errs := tenet(t, "", append([]string{"verify"}, strings.Fields(args)...)...)
		require.Equal(t, exitUsage, code, args)
		require.Contains(t, errs, want)
	}
}
