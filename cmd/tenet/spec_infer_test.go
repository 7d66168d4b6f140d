//go:build extended

package main

import (
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// inferenceGuide returns the code blocks of docs/check/inference.md by language.
func inferenceGuide(t *testing.T) map[string]string {
	t.Helper()
	guide, err := os.ReadFile("../../docs/check/inference.md")
	require.NoError(t, err)
	blocks := map[string]string{}
	for _, block := range regexp.MustCompile("(?s)```(\\w+)\n(.*?)```").FindAllStringSubmatch(strings.ReplaceAll(string(guide), "\r", ""), -1) {
		blocks[block[1]] = block[2]
	}
	return blocks
}

// writeCommit writes the guide's model to the working directory, with each old
// text replaced by a new one.
func writeCommit(t *testing.T, guide map[string]string, oldNew ...string) {
	t.Helper()
	for _, ext := range []string{"tla", "cfg"} {
		require.NoError(t, os.WriteFile("Commit."+ext, []byte(strings.NewReplacer(oldNew...).Replace(guide[ext])), 0o600))
	}
}

func TestSpecInferAsInTheGuide(t *testing.T) {
	guide := inferenceGuide(t)
	t.Chdir(t.TempDir())
	writeCommit(t, guide)
	code, out, errs := tenet(t, "", "spec", "prove", "--infer", "--solver=go", "Commit.cfg")
	require.Zero(t, code, errs)
	want, _, _ := strings.Cut(guide["text"], "(z3")
	require.Contains(t, out, want)

	paragraphs := strings.Split(out, "\n\n")
	writeCommit(t, guide, "====", paragraphs[1]+"\n====", "INVARIANTS", paragraphs[3]+"\nINVARIANTS")
	code, out, errs = tenet(t, "", "spec", "prove", "--solver=go", "Commit.cfg")
	require.Zero(t, code, out+errs)
}

func TestSpecInferWithoutAProof(t *testing.T) {
	guide := inferenceGuide(t)
	t.Chdir(t.TempDir())
	for _, c := range []struct {
		flag          string
		edit          []string
		code          int
		verdict, want string
	}{
		{"", []string{"yes = Node", "yes # {}"}, 12, "violated", "Invariant Atomic is violated"},
		{"", []string{"yes = Node", "yes # {}", "{a, b}", "{a}"}, 12, "violated", "other constants that satisfy the ASSUMEs: Node = {a, a2}"},
		{"", []string{`decision # "none"`, `decision = "other"`}, 18, "not proved", "never took Learn"},
		{"--infer-timeout=1ns", nil, 16, "undecided", "What to try:\n- Give it more time"},
		{"", []string{"INVARIANTS TypeOK Atomic", ""}, 255, "", "Commit.cfg has no INVARIANT"},
		{"--infer-timeout=-1s", nil, 2, "", "--infer-timeout -1s"},
		{"--infer=false --infer-timeout=1m", nil, 2, "", "add --infer"},
		{"--save", nil, 2, "", "[infer save]"},
	} {
		writeCommit(t, guide, c.edit...)
		args := append([]string{"spec", "prove", "--infer", "Commit.cfg"}, strings.Fields(c.flag)...)
		code, out, errs := tenet(t, "", args...)
		require.Contains(t, out+errs, c.want, "%v", c)
		require.Equal(t, c.code, code, "%v", c)
		if c.verdict != "" {
			code, out, _ = tenet(t, "", append(args, "--json")...)
			var r struct{ Verdict string }
			require.NoError(t, json.Unmarshal([]byte(out), &r))
			require.Equal(t, c.verdict, r.Verdict)
			require.Equal(t, c.code, code)
		}
	}
}
