package main

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/protocols"
)

// verifying replaces all protocols for the time of one test.
func verifying(t *testing.T, all ...*evidence.Protocol) {
	t.Helper()
	before := verified
	t.Cleanup(func() { verified = before })
	verified = all
}

func TestVerifyFailsIfACheckFails(t *testing.T) {
	for _, c := range []struct {
		outcome        evidence.Outcome
		code           int
		cell, headline string
	}{
		{evidence.Holds, exitHolds, "ok", "all checks that ran hold; 4 not run"},
		{evidence.Undecided, exitUndecided, "?", "undecided"},
		{evidence.Violated, exitViolated, "FAILED", "VIOLATED"},
	} {
		verifying(t, &evidence.Protocol{Name: "toy", Processes: func(context.Context, evidence.Options) evidence.Rung {
			return evidence.Rung{Outcome: c.outcome, Result: "a result", Details: "line 1\nline 2\n", Figures: evidence.Figures{"n": 7}}
		}})
		code, out, errs := tenet(t, "", "verify", "toy")
		require.Equal(t, c.code, code, errs)
		require.Contains(t, out, "toy: "+c.headline)
		require.Contains(t, out, "a result\n      line 1\n      line 2\n")

		code, out, errs = tenet(t, "", "verify")
		require.Equal(t, c.code, code, errs)
		require.Regexp(t, `(?m)^toy +not run +- +- +- +- +- +not run +not run +`+regexp.QuoteMeta(c.cell)+` +not run$`, out)
		require.Contains(t, out, "not run: toy spec: the protocol has no such check\n")
		require.Contains(t, out, "Result: "+c.headline)
		require.Equal(t, c.outcome != evidence.Holds, strings.Contains(out, "a result\n      line 1\n      line 2\n"), "only failures are printed in full")
		require.Regexp(t, `^toy: `+c.headline, out)

		code, out, errs = tenet(t, "", "verify", "--json")
		require.Equal(t, c.code, code, errs)
		require.Empty(t, errs)
		var ladders []evidence.Ladder
		require.NoError(t, json.Unmarshal([]byte(out), &ladders))
		require.Len(t, ladders[0].Rungs, 5)
		require.InDelta(t, 7, ladders[0].Rungs[3].Figures["n"], 0)
	}
}

func TestMistypedNamesGetASuggestion(t *testing.T) {
	for args, want := range map[string]string{
		"verfy":                         `unknown command "verfy" for "tenet": did you mean "verify"?`,
		"history chek --model queue":    `unknown command "chek" for "tenet history": did you mean "check"?`,
		"explore rfat --nodes 2":        `did you mean "raft"?`,
		"simulate clust":                `did you mean "cluster"?`,
		"verify multi-paxos":            `unknown protocol "multi-paxos": did you mean "multipaxos"?`,
		"verify zab":                    `unknown protocol "zab": expected one of ` + strings.Join(protocolNames(verified), ", "),
		"simulate cluster --system lok": `did you mean "lock"?`,
		"mutants twpc":                  `did you mean "twopc"?`,
		"explore raft --model mcterms":  `did you mean "MCTerms"?`,
		"help verfy":                    `did you mean "verify"?`,
		"help history chek":             `did you mean "check"?`,
		"explore raft MCSingle":         "did you mean --model MCSingle?",
		"verify --only raft/MCTerms$":   "add --deep",
		"replay":                        "usage: tenet replay FILE",
		"explore raft --crash 1":        "unknown flag: --crash (did you mean --crashes?)",
	} {
		code, _, errs := tenet(t, "", strings.Fields(args)...)
		require.Equal(t, exitUsage, code, args)
		require.Contains(t, errs, want)
	}
}

func TestVerifyMatrix(t *testing.T) {
	check := func(rung int, name string, outcome evidence.Outcome, figures evidence.Figures) evidence.Rung {
		return evidence.Rung{Rung: rung, Name: name, Outcome: outcome, Result: "why", Figures: figures}
	}
	interrupted := &evidence.Ladder{Protocol: "paxoscommit", Outcome: evidence.Undecided, Rungs: []evidence.Rung{
		check(1, "spec", evidence.Holds, evidence.Figures{"distinct": int64(999_000)}),
		check(1, "spec", evidence.Holds, evidence.Figures{"distinct": int64(299_999)}),
		check(1, "proof", evidence.Holds, evidence.Figures{"lemmas": 12, "prover": "go"}),
		check(1, "proof", evidence.Holds, evidence.Figures{"lemmas": 12, "prover": "z3"}),
		check(2, "code", evidence.Holds, evidence.Figures{"worlds": uint64(999_999)}),
		check(2, "rules", evidence.Holds, evidence.Figures{"searched": evidence.Firings{Steps: 900}, "simulated": evidence.Firings{Steps: 100}}),
		check(4, "kv", evidence.Holds, nil), check(4, "lock", evidence.NotRun, nil),
		check(6, "planted bugs", evidence.Holds, evidence.Figures{"bugs": 7}),
	}}
	var out strings.Builder
	m := &verifyMatrix{out: &out}
	m.row(interrupted)
	m.summary([]*evidence.Ladder{interrupted}, 3, false, time.Second)
	require.Equal(t, `             spec     proof    code     refinement rules    code proof schedules simulation processes mutants
             states   lemmas   states   edges      steps    theorems   runs      runs                 caught
paxoscommit  ok 1.2M  ok 12    ok 999k  -          ok 1.0k  -          -         partly     -         ok 7

`+verifyLegend+`
not run: paxoscommit simulation: why
interrupted: paxoscommit: its row has only the checks that finished
interrupted: 2 of 3 protocols did not start
Result: undecided, 1 s
`, out.String())
}

func TestVerifyMatrixShowsInterruptedChecks(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	p := *protocols.All()[slices.Index(protocolNames(protocols.All()), "paxos")]
	p.Processes = nil
	l := p.Climb(ctx, evidence.Options{})
	var out strings.Builder
	m := &verifyMatrix{out: &out}
	m.row(l)
	m.summary([]*evidence.Ladder{l}, 1, false, time.Second)
	require.Regexp(t, `(?m)^paxos( +\?){5} +-( +\?){2} +not run +\?$`, out.String())
	require.Contains(t, out.String(), "interrupted: paxos: spec, code, refinement, proof, rules, schedules, simulation, mutants\n")
}

// The first protocol ends only when the second one has run, and is still printed
// first.
func TestVerifyRunsTheParts(t *testing.T) {
	second := make(chan struct{})
	protocol := func(name, within string, processes func()) *evidence.Protocol {
		return &evidence.Protocol{Name: name, Within: within, Processes: func(context.Context, evidence.Options) evidence.Rung {
			processes()
			return evidence.Rung{Outcome: evidence.Holds}
		}}
	}
	verifying(t, protocol("whole", "", func() { <-second }), protocol("other", "", func() {}), protocol("part", "whole", func() { close(second) }))
	code, out, errs := tenet(t, "", "verify", "whole", "part", "--details")
	require.Equal(t, exitHolds, code, errs)
	require.Equal(t, []string{"whole:", "whole:", "part:", "part:", "ok:", "Result:"}, regexp.MustCompile(`(?m)^\w+:`).FindAllString(out, -1))
}

func TestVerifySelectsChecks(t *testing.T) {
	protocol := func(name string) *evidence.Protocol {
		return &evidence.Protocol{Name: name, Processes: func(_ context.Context, o evidence.Options) evidence.Rung {
			return evidence.Rung{Outcome: evidence.Holds, Result: "ran for " + o.Duration(time.Second, time.Hour).String()}
		}}
	}
	verifying(t, protocol("one"), protocol("other"))
	code, out, errs := tenet(t, "", "verify", "--details", "--deep", "--shorten=60", "--only=^other/")
	require.Equal(t, exitHolds, code, errs)
	require.Regexp(t, `^other: \n.* ran for 1m0s\nother: the selected checks hold`, out)

	for args, want := range map[string]string{
		"--only=other/MCTypo": `--only "other/MCTypo" matches no check: other has other/processes`,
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
