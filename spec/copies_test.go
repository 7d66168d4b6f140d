//go:build extended

package spec_test

import (
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TLC finds a module only beside the model, unless it gets a flag. So each
// directory has copies of the abstract specs that it uses.

var update = flag.Bool("update", false, "write the copies of the abstract specs")

const (
	regenerate = "go generate ./spec"
	// copyHeader precedes the module, where TLA+ allows any text.
	copyHeader = `\* Code generated from ../abstract by "` + regenerate + `". DO NOT EDIT.` + "\n"
)

var moduleList = regexp.MustCompile(`(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)`)

func TestCopiesEqualTheAbstractSpecs(t *testing.T) {
	pages, err := filepath.Glob("*/README.md")
	require.NoError(t, err)
	require.NotEmpty(t, pages)
	for _, page := range pages {
		dir := filepath.Dir(page)
		if dir == "abstract" {
			continue
		}
		own, copies := readModules(t, dir)
		wanted := copiesFor(t, dir, own)
		if *update {
			replaceCopies(t, copies, wanted)
			continue
		}
		// assert.Equal would print whole modules.
		assert.True(t, assert.ObjectsAreEqual(wanted, copies),
			"the copies in %s differ from the abstract specs: edit those, and run %s", dir, regenerate)
	}
}

// readModules returns the texts of a directory's modules, by file.
func readModules(t *testing.T, dir string) (own, copies map[string]string) {
	t.Helper()
	own = map[string]string{}
	copies = map[string]string{}
	files, err := filepath.Glob(filepath.Join(dir, "*.tla"))
	require.NoError(t, err)
	for _, file := range files {
		text := readText(t, file)
		if strings.HasPrefix(text, copyHeader) {
			copies[file] = text
		} else {
			own[file] = text
		}
	}
	return own, copies
}

// copiesFor returns the copies that the modules of a directory need, by file.
func copiesFor(t *testing.T, dir string, own map[string]string) map[string]string {
	t.Helper()
	abstract, _ := readModules(t, "abstract")
	var names []string
	for _, text := range own {
		names = append(names, imports(text)...)
	}
	wanted := map[string]string{}
	// The list grows, because an abstract spec can import another one.
	for i := 0; i < len(names); i++ {
		text, isAbstract := abstract[filepath.Join("abstract", names[i]+".tla")]
		if !isAbstract {
			continue
		}
		file := filepath.Join(dir, names[i]+".tla")
		require.NotContains(t, own, file, "%s hides an abstract spec, or is a copy without its first line", file)
		wanted[file] = copyHeader + text
		names = append(names, imports(text)...)
	}
	return wanted
}

// imports returns the names of the modules that a module extends or instantiates.
func imports(text string) (names []string) {
	for _, list := range moduleList.FindAllStringSubmatch(text, -1) {
		for name := range strings.SplitSeq(list[1], ",") {
			names = append(names, strings.TrimSpace(name))
		}
	}
	return names
}

func replaceCopies(t *testing.T, old, wanted map[string]string) {
	t.Helper()
	for file := range old {
		require.NoError(t, os.Remove(file))
	}
	for file, text := range wanted {
		require.NoError(t, os.WriteFile(file, []byte(text), 0o644))
	}
}

// readText returns a file with the line ends of the repository, which a
// checkout on Windows may have changed.
func readText(t *testing.T, file string) string {
	t.Helper()
	content, err := os.ReadFile(file)
	require.NoError(t, err)
	return strings.ReplaceAll(string(content), "\r\n", "\n")
}
