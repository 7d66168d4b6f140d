package main

import (
	"context"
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
		{all, "--no-test", nil, 0, "Not tested: some actions may be impossible"},
		{all + " CONSTANT Size = 2", "", []string{"VARIABLES", "Size == 3 VARIABLES"}, 0, "both the module's own Size and the model's replacement"},
		{all + " CONSTANT Size = {1}", "", []string{"VARIABLES", "Size == {1, 2} VARIABLES"}, 0, "the module's own Size, and only the test"},
		{all, "", []string{"====", "THEOREM Empty == leaders = {}\n===="}, 0, "Not proved: THEOREM Empty (Election.tla:21)"},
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

func TestSpecProveWritesEachScript(t *testing.T) {
	dir := t.TempDir()
	model := guideModel(t, "Elected OneVote", `leaders \cup {c}`, `leaders \cup {CHOOSE n \in Node : n = c /\ TRUE}`)
	code, out, errs := tenet(t, "", "spec", "prove", model, "--solver=go", "--json", "--scripts", dir)
	require.Zero(t, code, errs)
	var r smt.Result
	require.NoError(t, json.Unmarshal([]byte(out), &struct{ Obligations *[]smt.Obligation }{&r.Obligations}))
	files, err := filepath.Glob(filepath.Join(dir, "*.smt2"))
	require.NoError(t, err)
	require.Len(t, files, r.Count(smt.Proved))
}

// interrupter ends a command once it has printed some lines.
type interrupter struct {
	strings.Builder
	lines  int
	cancel context.CancelFunc
}

func (w *interrupter) Write(p []byte) (int, error) {
	if w.lines--; w.lines == 0 {
		w.cancel()
	}
	return w.Builder.Write(p)
}

func TestSpecProveKeepsResultsAfterAnInterrupt(t *testing.T) {
	model := guideModel(t, "Elected OneVote")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	out, errs, command := &interrupter{lines: 3, cancel: cancel}, &strings.Builder{}, newSpecProve()
	command.SetArgs([]string{model, "--save", "-v", "--workers=1"})
	command.SetOut(out)
	command.SetErr(errs)
	require.ErrorIs(t, command.ExecuteContext(ctx), exitCode(16))
	require.Contains(t, errs.String(), "the proof ended early")
	require.Contains(t, out.String(), "Obligations: 3 proved")
	saved, err := os.ReadFile(certificateFile(model))
	require.NoError(t, err)
	require.Equal(t, 3, strings.Count(string(saved), "\n"))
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
