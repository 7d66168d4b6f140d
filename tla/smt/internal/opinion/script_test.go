//go:build extended

package opinion

import (
	"os/exec"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt/internal/ground"
)

// Each node votes for some node, no node gets a vote, and there is a node.
const contradiction = `(declare-sort Node 0)
(declare-fun votes (Node Node) Bool)
(assert (! (forall ((a Node)) (exists ((b Node)) (votes a b))) :named all))
(assert (! (not (exists ((c Node) (d Node)) (votes c d))) :named none))
(check-sat)
`

func TestScript(t *testing.T) {
	certificate, err := ground.Find(t.Context(), contradiction)
	require.NoError(t, err)
	script, err := Script(contradiction, certificate)
	require.NoError(t, err)
	require.NotContains(t, script, "forall")
	require.NotContains(t, script, "exists")

	_, err = Script(contradiction, "all;")
	require.Error(t, err, "a wrong certificate")

	if _, err := exec.LookPath("z3"); err != nil {
		t.Skip("the rest needs Z3: apt-get install z3")
	}
	require.Equal(t, "unsat", solve(t, script))
	lines := strings.SplitAfter(script, "\n")
	for i, line := range lines {
		if strings.HasPrefix(line, "(assert") {
			require.Equal(t, "sat", solve(t, strings.Join(lines[:i], "")+strings.Join(lines[i+1:], "")), "without %s", line)
		}
	}
}

func solve(t *testing.T, script string) string {
	command := exec.CommandContext(t.Context(), "z3", "-in")
	command.Stdin = strings.NewReader(script)
	out, err := command.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return strings.TrimSpace(string(out))
}
