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
