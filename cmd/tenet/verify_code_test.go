//go:build extended

package main

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/proof"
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

// selectedProofs returns the results of tenet verify's code proofs by row. Without
// Go, each is reported as not run, with the name that selects it.
func selectedProofs(t *testing.T, args ...string) map[string][]string {
	t.Setenv("PATH", "")
	code, out, errs := tenet(t, "", append([]string{"verify", "--json"}, args...)...)
	require.Equal(t, exitHolds, code, errs)
	var ladders []evidence.Ladder
	require.NoError(t, json.Unmarshal([]byte(out), &ladders))
	rows := map[string][]string{}
	for _, l := range ladders {
		for _, r := range l.Rungs {
			require.Equal(t, codeProofName, r.Name)
			_, name, _ := strings.Cut(r.Result, "--only ")
			rows[l.Protocol] = append(rows[l.Protocol], name)
		}
	}
	return rows
}

func TestVerifyHasTheProofOfEveryProvedPackage(t *testing.T) {
	var expected, selected []string
	for _, core := range proof.Proved {
		name := core + "/code-proof"
		expected = append(expected, name)
		require.Equal(t, map[string][]string{rowOf(core): {name}}, selectedProofs(t, "--only", name))
	}
	for _, names := range selectedProofs(t, "--only", "code-proof") {
		selected = append(selected, names...)
	}
	require.ElementsMatch(t, expected, selected)

	require.Equal(t, map[string][]string{"paxos": {"paxos/code-proof", "paxos/register/code-proof"}},
		selectedProofs(t, "paxos", "--only", "code-proof"))
	require.Equal(t, map[string][]string{"rsm": {"rsm/code-proof"}}, selectedProofs(t, "rsm", "--deep"))
}

func TestAProvedPackageWithoutAProtocolGetsARow(t *testing.T) {
	rows := rowsWithoutProtocol([]string{"raft/quorum", "host/wal", "clock", "host/blob"})
	require.Equal(t, []string{"host", "clock"}, protocolNames(rows))
}

func TestTheDefaultRunHasNoRowWithoutChecks(t *testing.T) {
	chosen, err := new(verifyFlags).choose(nil, evidence.Options{})
	require.NoError(t, err)
	require.NotContains(t, protocolNames(chosen), "rsm")

	_, err = new(verifyFlags).choose([]string{"rsm"}, evidence.Options{})
	require.EqualError(t, err, "rsm has only a code proof, which the default run leaves out: add --only code-proof")
}

func TestTheNameOfAProofSelectsNoOther(t *testing.T) {
	o, err := (&verifyFlags{only: "paxos/code-proof", shorten: 1}).options()
	require.NoError(t, err)
	require.True(t, o.Only("paxos/code-proof"))
	require.False(t, o.Only("multipaxos/code-proof"))
}

func TestAnUnknownCodeProofListsTheProvedPackages(t *testing.T) {
	remedy := ": use PACKAGE/code-proof, with one of the packages " + strings.Join(proof.Proved, ", ")
	for args, cause := range map[string]string{
		"--only sqltx/code-proof":             `--only "sqltx/code-proof" matches no check`,
		"--only twopc/coordinator/code-proof": `--only "twopc/coordinator/code-proof" matches no check`,
		"bft --only code-proof":               `--only "code-proof" matches no check of bft`,
	} {
		code, _, errs := tenet(t, "", append([]string{"verify"}, strings.Fields(args)...)...)
		require.Equal(t, exitUsage, code, args)
		require.Contains(t, errs, cause+remedy)
	}
}

func TestAResultNamesItsPackage(t *testing.T) {
	for _, test := range []struct{ core, result, expected string }{
		{"paxos", "proved 11 theorems", "proved 11 theorems"},
		{"paxos/register", "the code is not proved", "paxos/register: the code is not proved"},
		{"paxos/register", "interrupted", "interrupted"},
	} {
		r := evidence.Rung{Result: test.result}
		nameCore(&r, test.core)
		require.Equal(t, test.expected, r.Result)
		require.Equal(t, test.core, r.Figures["package"])
	}
}
