// Command typecheck type-checks packages for another platform, for Tenet's own
// tests (.ci/cross):
//
//	GOOS=linux GOARCH=386 go list -deps -json PATTERN | typecheck 386
//
// It skips the function bodies of dependencies and generates no code, which
// makes it much faster than the compiler. It prints the number of packages.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"log"
	"os"
	"path/filepath"
)

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Dir string
	GoFiles         []string
	ImportMap       map[string]string
	DepOnly         bool
}

type importer func(path string) (*types.Package, error)

func (f importer) Import(path string) (*types.Package, error) { return f(path) }

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: go list -deps -json PATTERN | typecheck GOARCH")
	}
	n, err := check(os.Stdin, os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(n)
}

// check type-checks packages that are listed after their dependencies, and
// returns how many it has checked in full.
func check(list io.Reader, arch string) (n int, err error) {
	positions := token.NewFileSet()
	checked := map[string]*types.Package{"unsafe": types.Unsafe}
	var errs []error
	for in := json.NewDecoder(list); in.More(); {
		var p listed
		if err := in.Decode(&p); err != nil {
			return 0, err
		}
		if checked[p.ImportPath] != nil {
			continue
		}
		files := make([]*ast.File, len(p.GoFiles))
		for i, name := range p.GoFiles {
			if files[i], err = parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution); err != nil {
				return 0, err
			}
		}
		config := types.Config{
			IgnoreFuncBodies: p.DepOnly,
			Sizes:            types.SizesFor("gc", arch),
			Error:            func(err error) { errs = append(errs, err) },
			Importer: importer(func(path string) (*types.Package, error) {
				if vendored, ok := p.ImportMap[path]; ok {
					path = vendored
				}
				return checked[path], nil
			}),
		}
		checked[p.ImportPath], _ = config.Check(p.ImportPath, positions, files, nil) // errs has the errors
		if !p.DepOnly {
			n++
		}
	}
	return n, errors.Join(errs...)
}
