//go:build extended

package main

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/mutants"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// TestReleasedBugNames checks that the name of each injected bug of a release
// still selects one. A release's bugs.txt has the names that it has added, from
// tenet mutants --list --group scenario,spec and from the help of --planted.
func TestReleasedBugNames(t *testing.T) {
	patches := map[string][]matrix.Mutant{}
	for _, s := range mutants.Subjects() {
		all, _, err := s.Mutants(t.Context(), "../..", []string{matrix.Scenario, matrix.Spec})
		require.NoError(t, err)
		patches[s.Name] = all
	}
	for _, release := range append([]string{"5532a5b"}, releases...) {
		for _, line := range releasedLines(t, release+"/bugs.txt") {
			if line == "" {
				continue // the release has added none
			}
			columns := strings.Split(line, "\t")
			kind, subject, name := columns[0], columns[1], columns[2]
			if kind == "planted" { // as in the header of a saved schedule
				_, err := evidence.Named(explored, subject+" --planted="+name)
				require.NoError(t, err)
				continue
			}
			pattern := regexp.MustCompile("^" + regexp.QuoteMeta(name) + "$")
			chosen := new(mutantsFlags).choose(patches[subject], pattern, matchReleasedNames(subject, pattern))
			require.Len(t, chosen, 1, "%s: if it was renamed, update mutants_renamed.tsv", line)
		}
	}
}

// TestReleasedInputGetsAWarning has the commands other than tenet history, whose
// cases are in testdata/histories/accepted.txt.
func TestReleasedInputGetsAWarning(t *testing.T) {
	for args, want := range map[string]string{
		"spec eval --library . 1+1":                                 "2",
		"mutants raft --list --group scenario --only earlier.reign": "R06",
	} {
		code, out, errs := tenet(t, "", strings.Fields(args)...)
		require.Equal(t, exitHolds, code, "%s: %s", args, errs)
		require.Contains(t, out, want, args)
		require.Contains(t, errs, "warning: ", args)
	}
}

func TestNegativeCrashesMeanNone(t *testing.T) {
	code, out, errs := tenet(t, "", "explore", "paxos", "--crashes", "-1")
	require.Equal(t, exitHolds, code, out+errs)
	require.Contains(t, errs, "--crashes is negative, so no node crashes")
}
