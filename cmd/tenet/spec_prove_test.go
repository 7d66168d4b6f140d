package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/smt"
)

// guideModel writes the spec of docs/check/proofs.md to a directory, with more
// invariants and each old text replaced by a new one, and returns its model.
func guideModel(t *testing.T, lemmas string, oldNew ...string) string {
	t.Helper()
	guide, err := os.ReadFile("../../docs/check/proofs.md")
	require.NoError(t, err)
	base := filepath.Join(t.TempDir(), "Election.")
	for ext, more := range map[string]string{"tla": "", "cfg": lemmas} {
		block := regexp.MustCompile("(?s)```" + ext + "\r?\n(.*?)```").FindSubmatch(guide)
		require.NotNil(t, block, ext)
		require.NoError(t, os.WriteFile(base+ext, []byte(strings.NewReplacer(oldNew...).Replace(string(block[1]))+more), 0o600))
	}
	return base + "cfg"
}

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
		{all, "--no-test", nil, 0, "Not tested: the ASSUMEs may contradict each other"},
		{all + " CONSTANT Size = 2", "", []string{"VARIABLES", "Size == 3 VARIABLES"}, 0, "the module's own Size"},
		{all, "--only Vote", nil, 0, "only a part was tried"},
		{all, "-v", nil, 0, "outside the decidable fragment: Quorum -> Node (ASSUME.2 at Election.tla:4)"},
		{all, "", []string{`\notin votes`, `\notin {}`}, 12, "the test on reachable states fails"},
		{all, "", []string{"UNCHANGED votes", `UNCHANGED votes /\ c \in leaders`}, 18, "never took Lead"},
		{all, "", []string{`\A n \in Q :`, `\A n \in DOMAIN Q :`}, 150, "Election.tla:20:58: DOMAIN has no translation"},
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

func TestSpecProveSavesCertificates(t *testing.T) {
	model := guideModel(t, "Elected OneVote")
	for flag, searched := range []bool{true, false} {
		code, out, errs := tenet(t, "", "spec", "prove", model, "--json", []string{"--save", "--solver=go"}[flag])
		require.Zero(t, code, errs)
		var r struct{ Obligations []smt.Obligation }
		require.NoError(t, json.Unmarshal([]byte(out), &r))
		require.Equal(t, searched, r.Obligations[0].Searched)
	}
	require.NoError(t, os.WriteFile(certificateFile(model), []byte("nonsense"), 0o600))
	code, _, errs := tenet(t, "", "spec", "prove", model, "--solver=go")
	require.Equal(t, 2, code)
	require.Contains(t, errs, "Election.cert: line 1")
	code, _, errs = tenet(t, "", "spec", "prove", model, "--save")
	require.Zero(t, code, errs)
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
