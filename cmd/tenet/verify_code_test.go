package main

import (
	"context"
	"errors"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
)

func TestCodeProofSaysHowToRunIt(t *testing.T) {
	r := proveCode(t.Context(), "paxos", evidence.Options{})
	require.Equal(t, evidence.NotRun, r.Outcome)
	require.Contains(t, r.Result, "run tenet verify --only paxos/code-proof")

	t.Setenv("PATH", "")
	r = proveCode(t.Context(), "paxos", evidence.Options{Deep: true})
	require.Equal(t, evidence.NotRun, r.Outcome)
	require.Equal(t, "go is not on the PATH; in a checkout, with Go and Z3, run tenet verify --only paxos/code-proof", r.Result)
}

func TestCodeProofHoldsOnlyIfTheVerifierSaysSo(t *testing.T) {
	const proved = "ok   starts\n./paxos: proved 11 theorems in 47 cases\nassumes: little\n"
	for _, test := range []struct {
		output string
		err    error
		cell   string
		result string
	}{
		{proved, nil, "ok 11", "proved 11 theorems in 47 cases"},
		{proved, errors.New("exit status 1"), "?", "the code is not proved"},
		{"FAIL starts", errors.New("exit status 1"), "?", "the code is not proved"},
		{"", nil, "?", "the code is not proved"},
		{"ok   starts", context.Canceled, "?", "interrupted"},
	} {
		r := evidence.Rung{Rung: 2, Name: codeProofName}
		describeCodeProof(&r, test.output, test.err)
		require.Equal(t, test.result, r.Result)
		require.Equal(t, test.cell, verifyColumn{codeProofName, "", "theorems"}.cell(&evidence.Ladder{Rungs: []evidence.Rung{r}}))
	}
}
