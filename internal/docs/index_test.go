package docs

import (
	"os"
	"path"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestIndexHasEveryPage(t *testing.T) {
	const index = "docs/README.md"
	text := read(t, index)
	check(t, func(p page) []string {
		name, inManual := strings.CutPrefix(p.path, "docs/")
		if !inManual || p.path == index || strings.Contains(text, "]("+name+") |") {
			return nil
		}
		return []string{"add a row for this page to " + index}
	}, "# A page that the index lacks")
}

// citation matches the path of a page in Go code, with an optional quoted heading
// before it.
var citation = regexp.MustCompile(`(?:"([^"\\\n]+)\\?" in )?\b(docs/[\w/-]+\.md)`)

// brokenCitations returns the citations of pages or headings that do not exist.
func brokenCitations(source string) (broken []string) {
	for line := range strings.Lines(source) {
		if !strings.Contains(line, "docs/") || strings.Contains(line, "://") {
			continue
		}
		for _, c := range citation.FindAllStringSubmatch(line, -1) {
			text, err := os.ReadFile(path.Join(root, c[2]))
			if err != nil || !strings.Contains(string(text), "# "+c[1]) {
				broken = append(broken, c[0])
			}
		}
	}
	return broken
}

func TestCodeCitesRealPages(t *testing.T) {
	require.Len(t, brokenCitations(`docs/README.md, docs/nowhere.md, "Nowhere" in docs/README.md`), 2)
	for file, source := range files(t, ".go") {
		if !strings.HasSuffix(file, "_test.go") { // tests may invent paths
			assert.Empty(t, brokenCitations(source), file)
		}
	}
}
