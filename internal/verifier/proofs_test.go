package main

import (
	"bytes"
	"context"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

var (
	proofs   = flag.Bool("proofs", false, "run the complete proofs")
	onlyCore = flag.String("core", "", "with -proofs, run only the proof of this `package`")
)

// TestProofs is what CI counts as the proof of the code. It uses no cache.
// If $TENET_QUERIES is the absolute path of a directory, it saves the queries
// there, as -queries does.
func TestProofs(t *testing.T) {
	if !*proofs {
		t.Skip("this takes minutes: add -proofs")
	}
	cores := proof.Proved
	if *onlyCore != "" {
		require.Contains(t, cores, *onlyCore)
		cores = []string{*onlyCore}
	}
	for _, core := range cores {
		t.Run(core, func(t *testing.T) {
			source := symbolic.Source{Dir: root(t), Package: "./" + core, Specs: os.DirFS(filepath.Join(root(t), "spec"))}
			options := symbolic.Options{Limit: symbolic.DefaultLimit, Progress: t.Output()}
			var queries string
			if dir := os.Getenv("TENET_QUERIES"); dir != "" {
				var err error
				queries, err = queriesFile(t.Context(), dir, source, options)
				require.NoError(t, err)
			}
			report, err := proveAndSave(t.Context(), load(t, source), options, queries)
			require.NoError(t, err)
			require.Empty(t, report.Failures)
			command{}.print(t.Output(), core, report)

			// A test of internal/selftest/docs compares the manual with this file. So the proofs
			// need not run again when the manual changes.
			file := filepath.Join("testdata", "assumptions", core+".txt")
			listed, err := os.ReadFile(file)
			require.NoError(t, err)
			expected := "- " + strings.Join(assumptions(report), "\n- ")
			require.Equal(t, strings.Fields(expected), strings.Fields(string(listed)), "%s must list:\n%s", file, expected)
		})
	}
}

func TestBadInput(t *testing.T) {
	root(t)
	for _, test := range []struct{ args, complaint string }{
		{"-run ( ./paxos", "missing closing )"},
		{"-limit 0 ./paxos", "must be 1 or more"},
		{"-cvc5 -cvc5-limit 0 ./paxos", "must be 1 or more"},
		{"-cvc5 -cache cache ./paxos", "cannot be combined"},
		{"-cvc5 -queries ./paxos", "expected a directory for the queries"},
		{"-patch go.mod ./paxos", "go.mod does not apply"},
		{"-patch missing.patch ./paxos", "missing.patch"},
		{"-run misspelled ./paxos", "./paxos has no such theorem"},
		{"-run acceptorStarts -case misspelled ./paxos", "./paxos has no such case"},
		{"./missing", "missing"},
		{"./clock", "./clock has no proof"},
		{"paxos", "expected a package such as ./paxos"},
		{"./paxos -run acceptorStarts", "after all flags"},
		{"./machine/...", "matches 3 packages"},
	} {
		var out, complaint bytes.Buffer
		require.Equal(t, badInput, run(t.Context(), strings.Fields(test.args), &out, &complaint), test.args)
		require.Contains(t, complaint.String(), test.complaint)
	}
}

func TestInterrupt(t *testing.T) {
	root(t)
	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	var out, complaint bytes.Buffer
	require.Equal(t, badInput, run(ctx, []string{"./paxos"}, &out, &complaint))
	require.Equal(t, "verifier: interrupted; the proof is incomplete\n", complaint.String())
}
