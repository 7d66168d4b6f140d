package modules_test

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
)

func TestFind(t *testing.T) {
	for _, name := range []string{"Naturals", "TLC", "SequencesExt", "TLAPS"} {
		text, ok := modules.Find(name)
		require.True(t, ok, name)
		require.Regexp(t, `^-+ MODULE `+name+` -+\n`, string(text))
	}
	for _, name := range []string{"", "Nothing", "../modules", "standard/TLC"} {
		text, ok := modules.Find(name)
		require.False(t, ok, name)
		require.Nil(t, text, name)
	}
}

// names returns the names of the modules whose files match the pattern.
func names(t *testing.T, pattern string) []string {
	t.Helper()
	files, err := fs.Glob(modules.FS, pattern)
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for i, file := range files {
		files[i] = strings.TrimSuffix(path.Base(file), ".tla")
	}
	return files
}

// load loads the module M with this text.
func load(text string, finders ...semantic.Finder) (*semantic.Spec, error) {
	files := fstest.MapFS{"M.tla": {Data: []byte(text)}}
	return semantic.Load(semantic.First(append([]semantic.Finder{semantic.Folder(files, ".", "")}, finders...)...), "M")
}

func TestEveryModuleLoads(t *testing.T) {
	for _, name := range append(names(t, "*.tla"), names(t, "standard/*.tla")...) {
		_, err := load("---- MODULE M ----\nEXTENDS "+name+"\n====\n", semantic.Library(modules.Find))
		require.NoError(t, err, name)
	}
}

// definition matches a definition that other modules can use, and finds the
// name or symbol of the operator.
var definition = regexp.MustCompile(`(?m)^(?:([A-Za-z]\w*)(?:\([^=]*\))? ==|x (\S+) y ==)`)

// theorems matches the modules whose names only proofs use.
var theorems = regexp.MustCompile(`Theorems$|Induction$|^TLAPS$`)

func TestEveryCommunityOperatorIsInTheTable(t *testing.T) {
	for _, name := range names(t, "*.tla") {
		if theorems.MatchString(name) {
			continue
		}
		text, _ := modules.Find(name)
		found := definition.FindAllStringSubmatch(string(text), -1)
		require.NotEmpty(t, found, name)
		for _, m := range found {
			operator := m[1] + m[2]
			used := func(e expression) bool {
				all := e.text + " " + e.want
				return m[2] != "" && strings.Contains(all, " "+operator+" ") ||
					regexp.MustCompile(`\b`+regexp.QuoteMeta(operator)+`\b`).MatchString(all)
			}
			require.True(t, slices.ContainsFunc(expressions[name], used), "%s!%s is in no expression of the table", name, operator)
		}
	}
}

func TestEveryOperatorHasAComment(t *testing.T) {
	for _, name := range names(t, "*.tla") {
		if theorems.MatchString(name) {
			continue
		}
		text, _ := modules.Find(name)
		lines := strings.Split(string(text), "\n")
		for i, line := range lines {
			if definition.MatchString(line) {
				require.True(t, strings.HasPrefix(lines[i-1], `\* `), "%s: no comment before %s", name, line)
			}
		}
	}
}
