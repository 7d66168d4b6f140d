//go:build extended

package mutants

import (
	"io/fs"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// scenario identifies an entry of the page. Paxos Commit has its own entries for
// the IDs that it shares with two-phase commit and Paxos.
type scenario struct {
	id          string
	paxosCommit bool
}

var (
	scenarioID   = regexp.MustCompile(`[A-Z]\d\d`)
	scenarioBug  = regexp.MustCompile(`^([A-Z]\d\d) (.*)$`)
	scenarioTest = regexp.MustCompile(`^TestScenario([A-Z]\d\d_)+`)
	testFunction = regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	citedTest    = regexp.MustCompile("`(Test\\w+)`")
	listItem     = regexp.MustCompile(`(?m)^- .*\n(  .*\n)*`)
)

// Each entry of scenarios.md needs a test, and each test or
// injected bug with a scenario ID in its name needs an entry.
func TestScenariosMatchTheirTestsAndInjectedBugs(t *testing.T) {
	stored, err := os.ReadFile("scenarios.md")
	require.NoError(t, err)
	page := strings.ReplaceAll(string(stored), "\r\n", "\n")
	exists, tests := findTests(t)
	bugs := findBugs(t)

	for section := range strings.SplitAfterSeq(page, "\n## ") {
		for _, entry := range listItem.FindAllString(section, -1) {
			require.Regexp(t, `^- \*\*[A-Z]\d\d\. `, entry, "expected an ID")
			s := scenario{scenarioID.FindString(entry), strings.HasPrefix(section, "Paxos Commit\n")}
			hasTest := len(tests[s]) > 0 || citedTest.MatchString(entry)
			assert.True(t, hasTest, "%s has no test", s.id)
			delete(tests, s)
			delete(bugs, s)
		}
	}
	require.Empty(t, tests, "tests of scenarios without an entry")
	require.Empty(t, bugs, "bugs of scenarios without an entry")
	for _, cited := range citedTest.FindAllStringSubmatch(page, -1) {
		assert.True(t, exists[cited[1]], "there is no test %s", cited[1])
	}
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

// findTests returns the names of all tests, and those of each scenario. It
// skips the benchmarks, whose scenarios test other systems.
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
				byScenario[s] = append(byScenario[s], name)
			}
		}
		return err
	}))
	return all, byScenario
}
