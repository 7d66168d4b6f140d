//go:build extended

package mutants

import (
	"flag"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/mutants/matrix"
)

var update = flag.Bool("update", false, "regenerate the lists in docs/reference/scenarios.md")

// scenario identifies an entry of the page. Paxos Commit has its own entries for
// the IDs that it shares with two-phase commit and Paxos.
type scenario struct {
	id          string
	paxosCommit bool
}

var (
	scenarioID    = regexp.MustCompile(`[A-Z]\d\d`)
	scenarioBug   = regexp.MustCompile(`^([A-Z]\d\d) (.*)$`)
	scenarioTest  = regexp.MustCompile(`^TestScenario([A-Z]\d\d_)+`)
	testFunction  = regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	citedTest     = regexp.MustCompile("`(Test\\w+)`")
	listItem      = regexp.MustCompile(`(?m)^- .*\n(  .*\n)*`)
	generatedList = regexp.MustCompile(`(?m)^  - (Tests|Bugs): .*\n(    .*\n)*`)
)

// TestScenariosNameTheirTestsAndPlantedBugs generates the lists of tests and
// injected bugs in docs/reference/scenarios.md. Each entry needs a test, and
// each test or bug with a scenario ID in its name needs an entry.
func TestScenariosNameTheirTestsAndPlantedBugs(t *testing.T) {
	path := filepath.Join(root, "docs", "reference", "scenarios.md")
	stored, err := os.ReadFile(path)
	require.NoError(t, err)
	page := strings.ReplaceAll(string(stored), "\r\n", "\n")
	exists, tests := findTests(t)
	bugs := findBugs(t)

	var want strings.Builder
	for section := range strings.SplitAfterSeq(generatedList.ReplaceAllString(page, ""), "\n## ") {
		want.WriteString(listItem.ReplaceAllStringFunc(section, func(entry string) string {
			require.Regexp(t, `^- \*\*[A-Z]\d\d\. `, entry, "expected an ID")
			s := scenario{scenarioID.FindString(entry), strings.HasPrefix(section, "Paxos Commit\n")}
			entry += formatList("Tests", tests[s], ", ") + formatList("Bugs", bugs[s], "; ")
			assert.Regexp(t, citedTest, entry, "%s has no test", s.id)
			delete(tests, s)
			delete(bugs, s)
			return entry
		}))
	}
	require.Empty(t, tests, "tests of scenarios without an entry")
	require.Empty(t, bugs, "bugs of scenarios without an entry")
	for _, cited := range citedTest.FindAllStringSubmatch(want.String(), -1) {
		assert.True(t, exists[cited[1]], "there is no test %s", cited[1])
	}
	if *update {
		require.NoError(t, os.WriteFile(path, []byte(want.String()), 0o644))
		return
	}
	if want.String() != page {
		t.Errorf("the lists in %s are out of date: run go test -tags extended ./mutants -run ScenariosName -update", path)
	}
}

// formatList returns a nested list item, wrapped at 100 columns, or "" if there
// are no names.
func formatList(title string, names []string, separator string) string {
	if len(names) == 0 {
		return ""
	}
	var lines []string
	line := "  - " + title + ":"
	for word := range strings.FieldsSeq(strings.Join(names, separator)) {
		if len(line)+1+len(word) > 100 {
			lines = append(lines, line)
			line = "   "
		}
		line += " " + word
	}
	return strings.Join(append(lines, line), "\n") + "\n"
}

// findBugs returns the names of each scenario's injected bugs.
func findBugs(t *testing.T) map[scenario][]string {
	names := map[scenario][]string{}
	for _, subject := range Subjects() {
		bugs, _, err := subject.Mutants(t.Context(), root, []string{matrix.Scenario, matrix.Spec})
		require.NoError(t, err)
		for i := range bugs {
			if found := scenarioBug.FindStringSubmatch(bugs[i].Name); found != nil {
				s := scenario{found[1], subject.Name == "paxoscommit"}
				names[s] = append(names[s], found[2])
			}
		}
	}
	return names
}

// findTests returns the names of all tests, and those of each scenario as inline
// code. It skips the benchmarks, whose scenarios test other systems.
func findTests(t *testing.T) (all map[string]bool, byScenario map[scenario][]string) {
	all, byScenario = map[string]bool{}, map[scenario][]string{}
	tree := os.DirFS(root)
	require.NoError(t, fs.WalkDir(tree, ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case path == "bench", d.IsDir() && path != "." && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case !strings.HasSuffix(path, "_test.go"):
			return nil
		}
		source, err := fs.ReadFile(tree, path)
		for _, found := range testFunction.FindAllSubmatch(source, -1) {
			name := string(found[1])
			all[name] = true
			for _, id := range scenarioID.FindAllString(scenarioTest.FindString(name), -1) {
				s := scenario{id, strings.HasPrefix(path, "twopc/paxoscommit/")}
				if code := "`" + name + "`"; !slices.Contains(byScenario[s], code) {
					byScenario[s] = append(byScenario[s], code)
				}
			}
		}
		return err
	}))
	return all, byScenario
}
