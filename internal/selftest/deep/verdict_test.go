//go:build extended

package main

import (
	"encoding/json"
	"errors"
	"os"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/mutants/matrix"
)

func TestVerdictsOfTLC(t *testing.T) {
	const (
		progress = "Progress(15) at 11:29:39: 6,751 states generated (6,751 s/min), 2,463 distinct states found (2,463 ds/min), 366 states left on queue.\n"
		end      = "15843 states generated, 4436 distinct states found, 0 states left on queue.\n"
	)
	model := (&catalog{}).tlcModels([]models.Model{{Name: "a/MC", Generated: 15843, Distinct: 4436}})[0]
	for _, c := range []struct {
		output string
		err    error
		want   outcome
		note   string
	}{
		{progress + end, nil, pass, "15843 states generated, 4436 distinct states found"},
		{progress + "1" + end, nil, fail, "115843 states generated"},
		{progress + end, errors.New("exit status 13"), fail, "exit status 13"},
		{progress, errTimeout, partial, "at least 6,751 states generated, 2,463 distinct states found"},
		{progress + "Error: Invariant TypeOK is violated.\n", errTimeout, fail, "no result"},
		{"Starting...\n", errTimeout, fail, "no result"},
	} {
		got, note := model.verdict([]byte(c.output), c.err)
		require.Equal(t, c.want, got, c.output)
		require.Contains(t, note, c.note)
	}
}

// If the counts in a README change and the model does not, they contradict TLC.
func TestListedCountsAreThoseThatTLCFound(t *testing.T) {
	d := ours(t)
	listed, err := models.Read(os.DirFS(path.Join(root, "spec")))
	require.NoError(t, err)
	for _, m := range listed {
		if r := d.results["tlc/"+m.Name]; r.outcome == pass {
			require.Equal(t, tlcCounts(m), r.note, "if the model has changed, run %s", repeat("tlc/"+m.Name, 1, shortLength))
		}
	}
}

func TestVerdictsOnCVC5(t *testing.T) {
	const counts = "cvc5 1.0.3 confirmed 98 of 99 queries, left 1 unanswered, and contradicted 0"
	const progress = "so far, cvc5 has confirmed 7 of 7 queries, left 0 unanswered, and contradicted 0\n"
	replay := named(t, ours(t).checks, "proof/code-cvc5/raft")
	for _, c := range []struct {
		output string
		err    error
		want   outcome
	}{
		{counts, nil, pass},
		{progress + counts, nil, pass},
		{progress, nil, fail},
		{counts + "\nthis is a sample: 1 query in 20", nil, partial},
		{counts + "\nthis is a sample: 1 query in 20", errors.New("exit status 1"), fail},
		{"./raft: proved 40 theorems", nil, fail},
	} {
		got, note := replay.verdict([]byte(c.output), c.err)
		require.Equal(t, c.want, got, c.output)
		require.Equal(t, strings.Contains(c.output, counts), strings.Contains(note, counts), note)
	}
}

func TestTheCeilingOfSurvivors(t *testing.T) {
	caught := &matrix.Row{Results: []matrix.Result{{Outcome: matrix.Caught}}}
	rows := []*matrix.Row{caught, caught, {Argument: "equivalent"}, {}}
	for name, c := range map[string]struct {
		report  matrix.Report
		err     error
		ceiling int
		want    outcome
	}{
		"at the ceiling":  {matrix.Report{Rows: rows, Problems: []string{"survives"}}, nil, 25, pass},
		"above it":        {matrix.Report{Rows: rows, Problems: []string{"survives"}}, nil, 24, fail},
		"another problem": {matrix.Report{Rows: rows, Problems: []string{"survives", "does not compile"}}, nil, 100, fail},
		"no mutants":      {matrix.Report{}, nil, 100, fail},
		"interrupted":     {matrix.Report{Rows: rows[:1]}, errTimeout, 100, fail},
	} {
		text, err := json.Marshal(c.report)
		require.NoError(t, err)
		got, _ := survivorsUpTo(c.ceiling)(nil, append([]byte("2 of 4 mutants tried\n"), text...), c.err)
		require.Equal(t, c.want, got, name)
	}
}

func TestTheNoteCountsTheMutantsThatOnlyTimedOut(t *testing.T) {
	text, err := json.Marshal(matrix.Report{Rows: []*matrix.Row{
		{Results: []matrix.Result{{Outcome: matrix.Passed}, {Outcome: matrix.TimedOut}}},
		{Results: []matrix.Result{{Outcome: matrix.TimedOut}, {Outcome: matrix.Caught}}},
		{Argument: "equivalent"},
	}})
	require.NoError(t, err)
	got, note := survivorsUpTo(0)(nil, text, nil)
	require.Equal(t, pass, got)
	require.Equal(t, "0 of 3 mutants survive without a justification (ceiling: 0 %); 1 are caught only by a timeout", note)
}

func TestVerdictsOnSavedBugs(t *testing.T) {
	caught := []matrix.Result{{Outcome: matrix.Passed}, {Outcome: matrix.Caught, Package: "a", Test: "TestA", Seed: 7}}
	text, err := json.Marshal(matrix.Report{
		Rows: []*matrix.Row{
			{Name: "caught", Results: caught},
			{Name: "justified", Argument: "equivalent"},
			{Name: "hangs", Results: []matrix.Result{{Outcome: matrix.TimedOut}}},
			{Name: "untried", Results: []matrix.Result{{Outcome: matrix.NotRun}}},
			{Name: "both", Results: caught},
		},
		Problems: []string{"both: is caught, but has a justification as a survivor"},
	})
	require.NoError(t, err)
	found := caughtMutants(append([]byte("2 of 5 mutants tried\n"), text...))
	for name, want := range map[string]outcome{"caught": pass, "justified": pass, "hangs": pass, "untried": fail, "both": fail} {
		require.Equal(t, want, found[name].outcome, name)
	}
	require.Equal(t, matrix.Hint{Package: "a", Test: "TestA", Seed: 7}, found["caught"].hint)
	require.Zero(t, found["hangs"].hint)
}

func TestVerdictsOnSubtests(t *testing.T) {
	const output = `--- FAIL: TestA (4.00s)
    --- PASS: TestA/x/one (2.50s)
    --- FAIL: TestA/x/two (1.00s)
    --- SKIP: TestA/x/three (0.00s)
    --- PASS: TestA/y/four (0.50s)
`
	b := subtests("TestA/x", "go test")
	members := []check{b.check("1", "one"), b.check("2", "two"), b.check("3", "three"), b.check("4", "four")}
	require.Equal(t, `go test -run '^TestA$/^x$/^(one|two)$'`, commandOf(members[:2]))
	ran := b.judge(members, result{seconds: 7}, []byte(output), errors.New("exit status 1"))
	for i, want := range []outcome{pass, fail, fail, fail} {
		require.Equal(t, want, ran[i].outcome, members[i].member)
	}
	require.Equal(t, 5, ran[0].seconds, "its share of the whole time")
}
