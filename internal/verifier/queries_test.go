package main

import (
	"bytes"
	"compress/gzip"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

var allQueries = smt.Replay{Limit: smt.DefaultCVC5Limit, Every: 1}

// needCVC5 skips a test without cvc5, except in CI.
func needCVC5(t *testing.T) {
	t.Helper()
	if _, err := exec.LookPath("cvc5"); err != nil && os.Getenv("CI") == "" {
		t.Skip(smt.ErrNoCVC5)
	}
}

// replaceProgram puts a shell script first on the PATH.
func replaceProgram(t *testing.T, name, script string) {
	t.Helper()
	if runtime.GOOS == "windows" {
		t.Skip("it needs a shell")
	}
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script+"\n"), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func TestCVC5ContradictsAWrongZ3(t *testing.T) {
	needCVC5(t)
	program := loadText(t, generatedStart+`
//proof:theorem
func wrong(a int) {
	proof.Assume("", a > 5)
	proof.Assert("true", a > 1)
	proof.Assert("false", a > 6)
}`)
	z3, err := exec.LookPath("z3")
	require.NoError(t, err)
	replaceProgram(t, "z3", `"`+z3+`" "$@" | while read -r line; do [ "$line" != sat ] || line=unsat; echo "$line"; done`)

	var record bytes.Buffer
	_, err = program.Prove(smt.WithRecord(t.Context(), &record), symbolic.Options{Limit: symbolic.DefaultLimit})
	require.NoError(t, err)
	lines := strings.Split(record.String(), "\n")

	opinion, err := smt.AskCVC5(t.Context(), &record, allQueries)
	require.NoError(t, err)
	require.NotEmpty(t, opinion.Contradicted)
	require.Equal(t, "(check-sat)", lines[opinion.Contradicted[0]-1])
	require.Contains(t, opinion.Objection(), "cvc5 answers sat")
}

func TestSavedQueriesAreReplayedWithoutZ3(t *testing.T) {
	root(t)
	needCVC5(t)
	dir := t.TempDir()
	verify := func(flags ...string) (code int, output string) {
		var out bytes.Buffer
		args := slices.Concat(flags, []string{"-queries", dir, "-run", "^inserts$", "./machine/internal/queueproof"})
		return run(t.Context(), args, &out, &out), out.String()
	}
	code, output := verify()
	require.Equal(t, proved, code, output)
	goals := regexp.MustCompile(`(\d+) solver queries`).FindStringSubmatch(output)[1]
	files, err := filepath.Glob(filepath.Join(dir, "*"))
	require.NoError(t, err)
	require.Len(t, files, 1)

	replaceProgram(t, "z3", "exit 1")
	code, output = verify("-cvc5")
	require.Equal(t, proved, code, output)
	require.Contains(t, output, "confirmed "+goals+" of "+goals+" queries")
	require.Contains(t, output, "this is part of the proof")

	code, output = verify("-cvc5", "-cvc5-every", goals)
	require.Equal(t, proved, code, output)
	require.Contains(t, output, "confirmed 1 of 1 queries")
	require.Contains(t, output, "this is a sample")

	code, output = verify("-cvc5", "-cvc5-limit", "1")
	require.Equal(t, notProved, code, output)
	require.Contains(t, output, "cvc5 has confirmed less than")

	var satisfiable bytes.Buffer
	compressed := gzip.NewWriter(&satisfiable)
	_, err = compressed.Write([]byte("(set-logic UFNIA)\n(check-sat)\n(reset)\n"))
	require.NoError(t, err)
	require.NoError(t, compressed.Close())
	require.NoError(t, os.WriteFile(files[0], satisfiable.Bytes(), 0o600))
	code, output = verify("-cvc5")
	require.Equal(t, notProved, code, output)
	require.Contains(t, output, "first in line 2")

	require.NoError(t, os.Truncate(files[0], int64(satisfiable.Len()-1)))
	code, output = verify("-cvc5")
	require.Equal(t, badInput, code, output)
}

func TestAFailedProofSavesNoQueries(t *testing.T) {
	program := loadText(t, generatedStart+`
//proof:theorem
func wrong(a int) { proof.Assert("false", a > 6) }`)
	dir := t.TempDir()
	report, err := proveAndSave(t.Context(), program, symbolic.Options{Limit: symbolic.DefaultLimit}, filepath.Join(dir, "queries"))
	require.NoError(t, err)
	require.NotEmpty(t, report.Failures)
	files, err := os.ReadDir(dir)
	require.NoError(t, err)
	require.Empty(t, files)
}

func TestQueriesOfOtherCodeHaveAnotherFile(t *testing.T) {
	source := symbolic.Source{Dir: root(t), Package: "./paxos", Specs: os.DirFS(filepath.Join(root(t), "spec"))}
	inputs, err := proofInputs(t.Context(), source)
	require.NoError(t, err)
	for i := range inputs {
		inputs[i] = filepath.Clean(inputs[i])
	}
	for _, name := range []string{"paxos/proof_rules.go", "machine/doc.go", "internal/verifier/smt/print.go", "spec/paxos/Paxos.tla"} {
		require.Contains(t, inputs, filepath.Join(source.Dir, name))
	}

	file := func(s symbolic.Source, o symbolic.Options) string {
		name, err := queriesFile(t.Context(), "", s, o)
		require.NoError(t, err)
		return name
	}
	whole := file(source, symbolic.Options{})
	require.NotEqual(t, whole, file(source, symbolic.Options{Run: regexp.MustCompile("acceptor")}))
	source.Overlay = map[string][]byte{"paxos/doc.go": nil}
	require.NotEqual(t, whole, file(source, symbolic.Options{}))
}

func TestCVC5MustAnswer(t *testing.T) {
	const record = "(set-logic UFNIA)\n(check-sat)\n(check-sat)\n(reset)\n"
	for _, test := range []struct{ name, cvc5, record, complaint string }{
		{"silence", "", record, "0 answers to 2 queries"},
		{"a missing answer", "echo unsat", record, "1 answers to 2 queries"},
		{"an error", `echo unsat; echo '(error "oops")'; echo unsat`, record, "oops"},
		{"a crash", "echo unsat; echo unsat; exit 3", record, "exit status 3"},
		{"the reason of a crash", "echo unsat; echo out of memory >&2; exit 3", record, "out of memory"},
		{"a warning in place of an answer", "echo unsat; echo unsat >&2", record, "1 answers to 2 queries"},
		{"only unknown", "echo unknown; echo unknown", record, "confirmed less than"},
		{"no queries", "echo unsat", "", "there are no queries"},
		{"half a script", "echo unsat", "(set-logic UFNIA)\n(check-sat)\n", "break off in line 3"},
	} {
		t.Run(test.name, func(t *testing.T) {
			replaceProgram(t, "cvc5", test.cvc5)
			opinion, err := smt.AskCVC5(t.Context(), strings.NewReader(test.record), allQueries)
			if err != nil {
				require.ErrorContains(t, err, test.complaint)
			} else {
				require.Contains(t, opinion.Objection(), test.complaint)
			}
		})
	}
}

// cvc5 1.0.3 prints this warning in the replay of Multi-Paxos, and then answers.
func TestAWarningOfCVC5DoesNotStopTheReplay(t *testing.T) {
	replaceProgram(t, "cvc5", "echo TheoryArithPrivate generated a bad model value >&2; echo unsat")
	opinion, err := smt.AskCVC5(t.Context(), strings.NewReader("(set-logic UFNIA)\n(check-sat)\n(reset)\n"), allQueries)
	require.NoError(t, err)
	require.Equal(t, smt.Opinion{Confirmed: 1}, opinion)
}

func TestAReplayContinuesWithItsSavedAnswers(t *testing.T) {
	const first = "(set-logic UFNIA)\n(check-sat)\n(check-sat)\n(reset)\n"
	const second = "(set-logic UFNIA)\n(assert false)\n(check-sat)\n(check-sat)\n(reset)\n"
	replay := smt.Replay{Limit: 1, Every: 1, Dir: t.TempDir(), Version: "1"}
	ask := func(record string, r smt.Replay) smt.Opinion {
		opinion, err := smt.AskCVC5(t.Context(), strings.NewReader(record), r)
		require.NoError(t, err)
		return opinion
	}
	replaceProgram(t, "cvc5", "echo unsat; echo sat")
	require.Equal(t, smt.Opinion{Confirmed: 1, Contradicted: []int{3}}, ask(first, replay))
	files, err := filepath.Glob(filepath.Join(replay.Dir, "*"))
	require.NoError(t, err)
	require.Len(t, files, 1)

	replaceProgram(t, "cvc5", "echo unsat; echo unsat")
	require.Equal(t, smt.Opinion{Confirmed: 3, Contradicted: []int{8}, Recalled: 2}, ask(second+first, replay))

	fresh := smt.Opinion{Confirmed: 2}
	otherVersion, otherLimit := replay, replay
	otherVersion.Version = "2"
	otherLimit.Limit = 2
	require.Equal(t, fresh, ask(first, otherVersion))
	require.Equal(t, fresh, ask(first, otherLimit))

	require.NoError(t, os.Truncate(files[0], int64(len("unsat\n"))))
	require.Equal(t, fresh, ask(first, replay), "the file was cut short")
}

func TestAMissingCVC5IsReported(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	var out bytes.Buffer
	require.Equal(t, badInput, run(t.Context(), []string{"-cvc5", "./paxos"}, &out, &out))
	require.Contains(t, out.String(), "apt-get install cvc5")
}
