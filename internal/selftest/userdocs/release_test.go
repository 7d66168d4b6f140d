//go:build extended

package userdocs

import (
	"archive/zip"
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	root       = "../../.."
	modulePath = "github.com/tenet-go/tenet"
)

// readSources returns the Go and Markdown files of a tree, without test data.
func readSources(t *testing.T, tree fs.FS) sources {
	all := sources{}
	require.NoError(t, fs.WalkDir(tree, ".", func(file string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		isHidden := file != "." && strings.HasPrefix(entry.Name(), ".")
		if entry.IsDir() && (isHidden || entry.Name() == "testdata") {
			return fs.SkipDir
		}
		if entry.IsDir() || path.Ext(file) != ".go" && path.Ext(file) != ".md" {
			return nil
		}
		text, err := fs.ReadFile(tree, file)
		all[file] = strings.ReplaceAll(string(text), "\r\n", "\n")
		return err
	}))
	return all
}

// readTrees returns the files of the release and of the checkout. Each test reads
// the checkout, even if only the go command uses it, so that go test's cache
// notices a change.
func readTrees(t *testing.T) (released, checkout sources) {
	git := exec.CommandContext(t.Context(), "git", "-C", root, "archive", "--format=zip", "-0", release, "*.go", "*.md")
	git.Stderr = t.Output()
	archive, err := git.Output()
	require.NoError(t, err, "cannot export commit %s: install git and use a full clone (git fetch --unshallow)", release)
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	require.NoError(t, err)
	return readSources(t, files), readSources(t, os.DirFS(root))
}

// runGo runs the go command in the checkout, and returns its standard output.
func runGo(t *testing.T, args ...string) string {
	// The workspace has the nested modules, and the dependencies of the examples.
	workspace, err := filepath.Abs(filepath.Join(root, "go.work"))
	require.NoError(t, err)
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = root
	cmd.Env = append(cmd.Environ(), "GOWORK="+workspace)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	require.NoError(t, err, "go %s", args[0])
	return string(out)
}

// notForUsers matches the paths of what only contributors read or import.
var notForUsers = regexp.MustCompile(`(^|/)internal(/|$)|^(docs/internals|bench|mutants)(/|$)|^(CONTRIBUTING|CHANGELOG)\.md$`)

// A page is a Markdown file for users.
type page struct {
	path   string
	prose  string
	blocks []block
}

// A block is fenced code. info is the text after the opening fence, such as "go".
type block struct{ info, text string }

func (s sources) userPages() (pages []page) {
	for file, text := range s {
		if path.Ext(file) == ".md" && !notForUsers.MatchString(file) {
			pages = append(pages, parsePage(file, text))
		}
	}
	return pages
}

func parsePage(file, text string) page {
	p := page{path: file}
	var prose strings.Builder
	fence := "" // of the open block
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

// code returns the texts of the page's blocks of one kind.
func (p page) code(info string) (texts []string) {
	for _, b := range p.blocks {
		if b.info == info {
			texts = append(texts, b.text)
		}
	}
	return texts
}
