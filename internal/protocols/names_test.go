//go:build extended

package protocols

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// handled is a function that takes an action of a specification, as its comment
// says.
type handled struct{ action, function string }

// TestActionsAndHandlersHaveTheSameNames: the comment of a handler names its
// action, the comment of the action names the handler, and each action in Next has
// one. None can change without the others.
func TestActionsAndHandlersHaveTheSameNames(t *testing.T) {
	for _, p := range All() {
		t.Run(p.Name, func(t *testing.T) {
			folder := p.Folder()
			if p.Name == "lock" { // it has no machine but that of its model
				folder = "internal/check/protocols/lockmodel"
			}
			specifications := handlers(t, filepath.Join(root, folder))
			require.NotEmpty(t, specifications, "no handler names its action as in: (action Persist in spec/raft/Raft.tla)")
			for specification, all := range specifications {
				named := functions(t, filepath.Join(root, filepath.Dir(specification)))
				var actions []string
				for _, h := range all {
					if h.action != "Recover" { // nodes of different kinds have one each
						require.True(t, strings.EqualFold(h.action, h.function), "%s takes the action %s of %s", h.function, h.action, specification)
					}
					require.Contains(t, named, h.function, "no action of %s has the comment: Go: %[2]s", specification, h.function)
					actions = append(actions, h.action)
				}
				slices.Sort(actions)
				require.Equal(t, next(t, filepath.Join(root, specification)), slices.Compact(actions), specification)
			}
		})
	}
}

// handlers returns the functions below a folder whose comments name an action, by
// the file of its specification.
func handlers(t *testing.T, folder string) map[string][]handled {
	t.Helper()
	found := map[string][]handled{}
	names := regexp.MustCompile(`action (\w+) in (spec/[\w/]+\.tla)`)
	require.NoError(t, filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		for _, d := range file.Decls {
			if f, is := d.(*ast.FuncDecl); is {
				if name := names.FindStringSubmatch(strings.Join(strings.Fields(f.Doc.Text()), " ")); name != nil {
					found[name[2]] = append(found[name[2]], handled{name[1], f.Name.Name})
				}
			}
		}
		return nil
	}))
	return found
}

// functions returns the names after "Go:" in the comments of specifications.
func functions(t *testing.T, folder string) (names []string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(folder, "*.tla"))
	require.NoError(t, err)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, name := range regexp.MustCompile(`(?m)^\\\* Go: (\w+)$`).FindAllStringSubmatch(string(text), -1) {
			names = append(names, name[1])
		}
	}
	return names
}

// next returns the actions in Next, in order, except those that no machine takes.
func next(t *testing.T, specification string) (actions []string) {
	t.Helper()
	text, err := os.ReadFile(specification)
	require.NoError(t, err)
	_, after, found := strings.Cut(string(text), "\nNext ==\n")
	require.True(t, found, "%s has no Next", specification)
	body, _, _ := strings.Cut(after, "\n\n")
	for _, disjunct := range strings.Split(body, `\/ `)[1:] {
		name := regexp.MustCompile(`([A-Z]\w*)(\([^()]*\))?\s*$`).FindStringSubmatch(disjunct)
		require.NotNil(t, name, "%q", disjunct)
		if name[1] != "Crash" && name[1] != "Tick" {
			actions = append(actions, name[1])
		}
	}
	slices.Sort(actions)
	return actions
}
