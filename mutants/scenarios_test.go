package mutants

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// TestScenariosNameTheirTestsAndPlantedBugs compares docs/reference/scenarios.md with the
// code. Each test that an entry names must exist, and the entries of a
// scenario, one for each protocol, must name exactly its injected bugs.
func TestScenariosNameTheirTestsAndPlantedBugs(t *testing.T) {
	planted := map[string][]string{}
	scenario := regexp.MustCompile(`^([A-Z]\d\d) (.*)$`)
	for _, subject := range Subjects() {
		bugs, _, err := subject.Mutants(t.Context(), root, []string{matrix.Scenario, matrix.Spec})
		require.NoError(t, err)
		for i := range bugs {
			if found := scenario.FindStringSubmatch(bugs[i].Name); found != nil {
				planted[found[1]] = append(planted[found[1]], found[2])
			}
		}
	}
	tests, named := testNames(t), map[string][]string{}
	page, err := os.ReadFile(filepath.Join(root, "docs", "reference", "scenarios.md"))
	require.NoError(t, err)
	// Join the wrapped lines of each list item, and of the items below it.
	text := regexp.MustCompile(`\n  (- )?\s*`).ReplaceAllString(strings.ReplaceAll(string(page), "\r", ""), " ")
	entry := regexp.MustCompile("^- \\*\\*([A-Z]\\d\\d)\\. .* Tests: (`.*?`)(?: Bugs: (.*))?$")
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, "- ") {
			continue
		}
		found := entry.FindStringSubmatch(strings.TrimSpace(line))
		require.NotNil(t, found, "expected an ID, tests and optional bugs: %s", line)
		id := found[1]
		for name := range strings.SplitSeq(found[2], ", ") {
			require.True(t, tests[strings.Trim(name, "`")], "%s: there is no test %s", id, name)
		}
		var bugs []string
		if found[3] != "" {
			bugs = strings.Split(found[3], "; ")
		}
		named[id] = append(named[id], bugs...)
	}
	for id, bugs := range named {
		require.ElementsMatch(t, planted[id], bugs, id)
		delete(planted, id)
	}
	require.Empty(t, planted, "scenarios without an entry")
}

// testNames returns the names of all tests of the module.
func testNames(t *testing.T) map[string]bool {
	names := map[string]bool{}
	declaration := regexp.MustCompile(`(?m)^func (Test\w+)\(`)
	require.NoError(t, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, "_test.go") {
			return err
		}
		source, err := os.ReadFile(path)
		for _, found := range declaration.FindAllSubmatch(source, -1) {
			names[string(found[1])] = true
		}
		return err
	}))
	return names
}
