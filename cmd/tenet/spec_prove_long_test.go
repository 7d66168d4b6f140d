//go:build extended

package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt"
)

func TestSpecProve(t *testing.T) {
	const all = "Elected OneVote"
	for _, c := range []struct {
		lemmas, flags string
		edit          []string
		code          int
		want          string
	}{
		{"", "", nil, 18, "failed    Lead preserves OneLeader"},
		{"Elected", "", nil, 18, "failed    Lead preserves OneLeader"},
		{all, "", nil, 0, "proved for any size"},
		{all, "--weaken", nil, 0, "Vote without \\A d \\in Node : <<n, d>> \\notin votes (Election.tla:10)\n    failed: Vote preserves OneVote"},
		{all, "--weaken", []string{"UNCHANGED votes", `UNCHANGED votes /\ c \notin leaders`}, 18, "NOT NEEDED"},
		{all, "--no-test", nil, 0, "Not tested: some actions may be impossible"},
		{all + " CONSTANT Size = 2", "", []string{"VARIABLES", "Size == 3 VARIABLES"}, 0, "both the module's own Size and the model's replacement"},
		{all + " CONSTANT Size = {1}", "", []string{"VARIABLES", "Size == {1, 2} VARIABLES"}, 0, "the module's own Size, and only the test"},
		{all, "", []string{"====", "THEOREM Empty == leaders = {}\n===="}, 16, "Not proved: THEOREM Empty (Election.tla:21)"},
		{all, "--skip-theorems", []string{"====", "THEOREM Empty == leaders = {}\n===="}, 0, "Left out on request: THEOREM Empty (Election.tla:21)"},
		{all, "--only Vote", []string{"====", "THEOREM Empty == leaders = {}\n===="}, 0, "only a part was tried"},
		{all, "", []string{"====", "THEOREM Next => OneVote'\n===="}, 0, "The types are premises of each THEOREM, and C"},
		{all, "--no-test", []string{`leaders \cup {c}`, `leaders \cup {CHOOSE n \in leaders \cap {c} : TRUE}`}, 18, "no element may fit"},
		{all, "--only Vote", nil, 0, "only a part was tried"},
		{all, "-v", nil, 0, "outside the decidable fragment: Quorum -> Node (ASSUME.2 at Election.tla:4)"},
		{all, "", []string{`\notin votes`, `\notin {}`}, 12, "the test on reachable states fails"},
		{all, "", []string{"UNCHANGED votes", `UNCHANGED votes /\ c \in leaders`}, 18, "never took Lead"},
		{all, "", []string{`\A n \in Q :`, `\A n \in Q : ENABLED Vote(n, c) /\`}, 150, "ENABLED has no translation"},
		{all, "--only Nothing", nil, 255, `no obligation has "Nothing"`},
		{all, "--solver no-such-solver", nil, 2, "no-such-solver is no program"},
		{all, "--save --only Vote", nil, 2, "--save needs the whole proof"},
	} {
		args := append([]string{"spec", "prove", guideModel(t, c.lemmas, c.edit...), "--solver", "go"}, strings.Fields(c.flags)...)
		code, out, errs := tenet(t, "", args...)
		require.Contains(t, out+errs, c.want, "%v", c)
		require.Equal(t, c.code, code, "%v", c)
	}
}

func TestSpecProvePrintsACounterexample(t *testing.T) {
	if _, err := smt.NewSolver("z3"); err != nil {
		t.Skip(err)
	}
	code, out, _ := tenet(t, "", "spec", "prove", guideModel(t, ""), "--solver", "z3")
	require.Equal(t, 18, code)
	require.Contains(t, out, "/\\ Node = {node1, node2}\n")
	require.Regexp(t, `State 2, after Lead with c = node., Q = \{node.\} .*\n/\\ leaders = \{node1, node2\}\n\nOneLeader is false`, out)
}
