//go:build extended

package docs

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const root = "../../.."

// page is a Markdown file, divided into prose and fenced code blocks.
type page struct {
	path   string // from the root
	prose  string
	blocks []block
}

type block struct{ info, text string }

func parse(path, text string) page {
	p, fence := page{path: path}, ""
	var prose strings.Builder
	for line := range strings.Lines(text) {
		trimmed := strings.TrimSpace(line)
		switch {
		case fence == "" && strings.HasPrefix(trimmed, "```"):
			info := strings.TrimLeft(trimmed, "`")
			fence = strings.TrimSuffix(trimmed, info)
			p.blocks = append(p.blocks, block{info: info})
		case fence == "":
			prose.WriteString(line)
		case trimmed == fence:
			fence = ""
		default:
			p.blocks[len(p.blocks)-1].text += line
		}
	}
	p.prose = prose.String()
	return p
}

var inlineCode = regexp.MustCompile("`[^`]+`")

// read returns the contents of a file, given its path from the root.
func read(t *testing.T, path string) string {
	text, err := os.ReadFile(filepath.Join(root, path))
	require.NoError(t, err)
	return strings.ReplaceAll(string(text), "\r\n", "\n")
}

// files returns the contents of the repository's files with this suffix.
func files(t *testing.T, suffix string) map[string]string {
	all := map[string]string{}
	require.NoError(t, fs.WalkDir(os.DirFS(root), ".", func(path string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && path != "." && strings.HasPrefix(d.Name(), "."):
			return fs.SkipDir
		case strings.HasSuffix(path, suffix):
			all[path] = read(t, path)
		}
		return nil
	}))
	require.NotEmpty(t, all)
	return all
}

// check reports the faults that find returns for each page, and demands one for
// each of the faulty texts.
func check(t *testing.T, find func(page) []string, faulty ...string) {
	for _, text := range faulty {
		require.NotEmpty(t, find(parse("docs/faulty.md", text)), "not noticed: %s", text)
	}
	for path, text := range files(t, ".md") {
		for _, fault := range find(parse(path, text)) {
			t.Errorf("%s: %s", path, fault)
		}
	}
}
