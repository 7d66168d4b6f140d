//go:build extended

package docs

import (
	"os"
	"path"
	"regexp"
	"slices"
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
// before it and an optional anchor after it.
var citation = regexp.MustCompile(`(?:"([^"\\\n]+)\\?" in )?\b(docs/[\w/-]+\.md)(?:#([\w-]+))?`)

// brokenCitations returns the citations of pages or headings that do not exist.
func brokenCitations(source string) (broken []string) {
	for line := range strings.Lines(source) {
		if !strings.Contains(line, "docs/") || strings.Contains(line, "://") {
			continue
		}
		for _, c := range citation.FindAllStringSubmatch(line, -1) {
			if heading, file, anchor := c[1], c[2], c[3]; !resolves(file, heading, anchor) {
				broken = append(broken, c[0])
			}
		}
	}
	return broken
}

// resolves reports whether a page exists, and has the heading and the anchor.
// Either may be empty.
func resolves(file, heading, anchor string) bool {
	text, err := os.ReadFile(path.Join(root, file))
	if err != nil {
		return false
	}
	p := parse(file, strings.ReplaceAll(string(text), "\r\n", "\n"))
	if heading != "" && !strings.Contains(p.prose, "# "+heading+"\n") {
		return false
	}
	return anchor == "" || slices.Contains(p.anchors(), anchor)
}

func TestCodeCitesRealPages(t *testing.T) {
	require.Empty(t, brokenCitations(`docs/README.md, "Start" in docs/README.md, docs/README.md#start`))
	for _, broken := range []string{
		`docs/nowhere.md`,
		`docs/README.md#nowhere`,
		`"Nowhere" in docs/README.md`,
		`"The etcd" in docs/README.md`, // only the start of a heading
	} {
		require.Equal(t, []string{broken}, brokenCitations(broken))
	}
	for file, source := range files(t, ".go") {
		if !strings.HasSuffix(file, "_test.go") { // tests may invent paths
			assert.Empty(t, brokenCitations(source), file)
		}
	}
}
