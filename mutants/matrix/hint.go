package matrix

import (
	"context"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Hint names the test that is expected to catch a mutant. It only saves time: if
// that test misses the mutant, all rungs are tried.
type Hint struct {
	// Package is the directory of the test, from the module's root, with slashes.
	Package string
	// Test is the name of a top-level test.
	Test string
	// Seed is the seed with which a search catches the mutant, or 0.
	Seed uint64
}

// parseHint reads the value of a patch's line Caught-By.
func parseHint(text string) (Hint, error) {
	invalid := fmt.Errorf("%q is no value of Caught-By: expected a directory, a test and an optional seed", text)
	words := strings.Fields(text)
	if len(words) != 2 && len(words) != 3 {
		return Hint{}, invalid
	}
	hint := Hint{Package: words[0], Test: words[1]}
	if len(words) == 2 {
		return hint, nil
	}

	seed, err := strconv.ParseUint(words[2], 10, 64)
	if err != nil {
		return Hint{}, invalid
	}
	hint.Seed = seed
	return hint, nil
}

// hintLimit is how long a hinted test may take. No baseline has measured it, so
// a timeout does not count as a catch.
const hintLimit = 2 * time.Minute

// tryHint runs only the hinted test. It returns nil unless that test fails with
// the mutant, and passes without it. Errors are left to the run of all rungs,
// which meets them again.
func (r *runner) tryHint(ctx context.Context, m *Mutant, hint Hint) *Row {
	w, remove, err := r.newWorkspace(m)
	if err != nil {
		return nil
	}
	defer remove()
	w.Hint = hint
	w.Limit = hintLimit
	w.reach = &reach{} // one test says nothing about what its rung reaches

	for i := range r.rungs {
		result, err := r.rungs[i].run(ctx, w)
		if err != nil {
			return nil
		}
		if result.Outcome != Caught {
			continue
		}
		w.Mutant = withoutBug(m)
		control, err := r.rungs[i].run(ctx, w)
		if err != nil || control.Outcome != Passed {
			return nil
		}
		return r.caughtOnlyBy(i, m, result)
	}
	return nil
}

// withoutBug returns the control of a mutant. For a combined mutant, that is the
// same build with no patch selected. For any other, it is the unchanged source.
func withoutBug(m *Mutant) *Mutant {
	if m.Build == "" {
		return nil
	}
	return &Mutant{Group: m.Group, Files: m.Files, Build: m.Build}
}

// caughtOnlyBy returns the row of a mutant for which only one rung has run.
func (r *runner) caughtOnlyBy(rung int, m *Mutant, result Result) *Row {
	row := &Row{Name: m.Name, Group: m.Group, Mistake: m.Mistake}
	for range r.rungs {
		row.Results = append(row.Results, Result{Outcome: Skipped})
	}
	row.Results[rung] = result
	return row
}

// narrowedTo returns the check with only the hinted test. It reports false if the
// check does not include that test.
func (g GoTest) narrowedTo(hint Hint) (GoTest, bool) {
	top, subtests, hasSubtests := strings.Cut(g.Tests, "/")
	includes, err := regexp.MatchString(top, hint.Test)
	if err != nil || !includes || g.Package != hint.Package {
		return g, false
	}
	g.Tests = "^" + regexp.QuoteMeta(hint.Test) + "$"
	if hasSubtests {
		g.Tests += "/" + subtests
	}
	return g, true
}

var (
	testFailed  = regexp.MustCompile(`(?m)^--- FAIL: (\w+)`)
	testStarted = regexp.MustCompile(`(?m)^=== (?:RUN|CONT) +(\w+)`)
)

// failedTest returns the top-level test that has failed, or "".
func failedTest(output []byte) string {
	if found := testFailed.FindSubmatch(output); found != nil {
		return string(found[1])
	}
	// A panic in another goroutine ends the program while a test is running.
	started := testStarted.FindAllSubmatch(output, -1)
	if started == nil {
		return ""
	}
	return string(started[len(started)-1][1])
}
