//go:build extended

package docs

import (
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/proof"
)

// The columns of the table of services.
const (
	serviceColumn = 1
	provedColumn  = 2
)

var (
	// codeName matches a name in a cell.
	codeName = regexp.MustCompile("`([^`]+)`")
	// packageLink matches a link to a directory. The link to a page has a dot.
	packageLink = regexp.MustCompile(`\]\(([\w/]+)\)`)
	// startFunction matches the declaration of a function that starts something.
	startFunction = regexp.MustCompile(`(?m)^func (Start\w*|Open|Join|NewRaft)[\[(]`)
	// noService matches the directories whose such functions start no service.
	noService = regexp.MustCompile(`^(bench|cmd|examples|explore|host|linearizability|tla)(/|$)|(^|/)(internal|testdata)(/|$)`)
)

// firstGroups returns what the first group of a pattern matches, sorted and without
// duplicates.
func firstGroups(pattern *regexp.Regexp, text string) (all []string) {
	for _, match := range pattern.FindAllStringSubmatch(text, -1) {
		all = append(all, match[1])
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// sectionOf returns the text below a heading of the second level.
func sectionOf(t *testing.T, file, heading string) string {
	_, rest, found := strings.Cut(read(t, file), "\n## "+heading+"\n")
	require.True(t, found, "%s has no section %q", file, heading)
	text, _, _ := strings.Cut(rest, "\n## ")
	return text
}

// namesInServices returns the names in one column of the table of services.
func namesInServices(t *testing.T, column int) []string {
	var cells []string
	for line := range strings.Lines(sectionOf(t, "docs/reference/evidence.md", "Services")) {
		if strings.HasPrefix(line, "|") {
			cells = append(cells, strings.Split(line, "|")[column])
		}
	}
	return firstGroups(codeName, strings.Join(cells, "\n"))
}

func TestEveryServiceHasARowOfEvidence(t *testing.T) {
	var services []string
	for file, source := range files(t, ".go") {
		dir := path.Dir(file)
		if strings.HasSuffix(file, "_test.go") || noService.MatchString(dir) {
			continue
		}
		for _, function := range firstGroups(startFunction, source) {
			if dir == "." {
				services = append(services, function)
			} else {
				services = append(services, dir)
			}
		}
	}
	// The search must find services of both kinds.
	require.Subset(t, services, []string{"StartKV", "StartRegister", "replicated", "kv/server"})

	rows := namesInServices(t, serviceColumn)
	for _, service := range services {
		assert.Contains(t, rows, service, "add a row to the table of services in docs/reference/evidence.md")
	}
}

func TestTheTableOfServicesCallsExactlyTheProvedPackagesProved(t *testing.T) {
	require.ElementsMatch(t, proof.Proved, namesInServices(t, provedColumn))
}

func TestTheReadmeClaimsTheProofsOfTheTableOfServices(t *testing.T) {
	claims, _, found := strings.Cut(sectionOf(t, "README.md", "What is proved"), "**Not proved:**")
	require.True(t, found)
	require.ElementsMatch(t, namesInServices(t, provedColumn), firstGroups(packageLink, claims),
		"the README must link to the directory of each proved package, and to no other")
}
