//go:build extended

package main

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestCheapLevelsAreDecidedFirst(t *testing.T) {
	code, out, errs := tenet(t, "", "history", "check", "-m", "kv", "--consistency", "all", "--timeout", "1m", "testdata/all-levels.csv")
	require.Equal(t, exitViolated, code, errs)
	require.NotContains(t, out, "undecided")
	require.Regexp(t, `linearizable +VIOLATED.*\n  sequential +VIOLATED +it implies cc, .*\n  cc +VIOLATED`, out)

	inUse := recorded("0 invoke read nil", "0 ok read 5", "0 invoke write 1", "0 ok write 1")
	_, out, _ = tenet(t, inUse, "history", "check", "-m", "register", "--init", "any", "--consistency", "all", "-")
	require.Regexp(t, `sequential +holds`, out)
}

func TestTheLevelIsNamedAsAsked(t *testing.T) {
	skew, err := os.ReadFile("testdata/write-skew.jsonl")
	require.NoError(t, err)
	const note = "for PostgreSQL's REPEATABLE READ, use --consistency snapshot-isolation"
	runVerdicts(t, []verdictCase{
		{"alone", string(skew), "-m list-append --consistency repeatable-read", exitViolated, []string{"repeatable-read = serializable does not hold", note}},
		{"in a table", string(skew), "-m list-append --consistency read-committed,repeatable-read", exitViolated, []string{note}},
		{"another alias", string(skew), "-m list-append --consistency PL-SI", exitHolds, []string{"PL-SI = snapshot-isolation holds"}},
	})
}

func TestThePageNamesTheKey(t *testing.T) {
	path := filepath.Join(t.TempDir(), "page.html")
	code, _, errs := tenet(t, "", "history", "check", "-m", "kv", "--page", path, "../../linearizability/testdata/cases/two-violations.csv")
	require.Equal(t, exitViolated, code, errs)
	page, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Contains(t, string(page), "Key &#34;x&#34;: ")
}
