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

// TestScenariosNameTheirTestsAndPlantedBugs compares docs/scenarios.md with the
// code. Each test that a row names must exist, and the rows of a scenario,
// one for each protocol, must name exactly the bugs that are planted for it.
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
	page, err := os.ReadFile(filepath.Join(root, "docs", "scenarios.md"))
	require.NoError(t, err)
	for line := range strings.Lines(string(page)) {
		if !regexp.MustCompile(`^\| [A-Z]\d\d \|`).MatchString(line) {
			continue
		}
		cells := strings.Split(strings.TrimSpace(line), "|")
		require.Len(t, cells, 8, "six cells, and nothing around them: %s", line)
		id := strings.TrimSpace(cells[1])
		for _, name := range regexp.MustCompile("`[^`]*`").FindAllString(cells[5], -1) {
			require.Contains(t, tests, strings.Trim(name, "`"), id)
		}
		var bugs []string
		if text := strings.TrimSpace(cells[6]); text != "" {
			bugs = strings.Split(text, "; ")
		}
		named[id] = append(named[id], bugs...)
	}
	for id, bugs := range named {
		require.ElementsMatch(t, planted[id], bugs, id)
		delete(planted, id)
	}
	require.Empty(t, planted, "scenarios without a row")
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
