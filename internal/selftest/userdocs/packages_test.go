//go:build extended

package userdocs

import (
	"errors"
	"go/importer"
	"go/token"
	"go/types"
	"io"
	"os"
	"strings"
	"testing"
)

// compile compiles packages of the checkout or of its dependencies, and returns an
// importer for them. A package that is missing is an error only of its import.
func compile(t *testing.T, importPaths []string) types.Importer {
	list := []string{"list", "-e", "-export", "-f", "{{.ImportPath}} {{.Export}}"}
	exports := map[string]string{}
	for line := range strings.Lines(runGo(t, append(list, importPaths...)...)) {
		importPath, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[importPath] = file
	}
	return importer.ForCompiler(token.NewFileSet(), "gc", func(importPath string) (io.ReadCloser, error) {
		if exports[importPath] == "" {
			return nil, errors.New("the checkout has no such package, or it does not compile")
		}
		return os.Open(exports[importPath])
	})
}
