// Package methods finds the methods of a service that no workload calls, for Tenet's
// own tests. It reads the source, so it cannot tell whether a run reaches a call.
package methods

import (
	"bytes"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/harness/service"
)

const harness = "github.com/tenet-go/tenet/internal/harness/"

// listed is a package as go list describes it.
type listed struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

// Calls has the methods that the harness refers to.
type Calls struct {
	types.Importer
	used map[string]bool // by full name
	// indirect has the interfaces through which each name of a method is called.
	indirect map[string][]*types.Interface
}

// Load reads the package in the working directory, and the harness that it imports.
// If its own test files have the description, tests names them.
func Load(tests ...string) (*Calls, error) {
	command := exec.Command("go", "list", "-export", "-deps", fmt.Sprint("-test=", len(tests) > 0), "-json=ImportPath,Dir,Export,GoFiles", ".")
	command.Stderr = os.Stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	positions, exports := token.NewFileSet(), map[string]string{}
	c := &Calls{used: map[string]bool{}, indirect: map[string][]*types.Interface{}}
	c.Importer = importer.ForCompiler(positions, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })
	for in := json.NewDecoder(bytes.NewReader(out)); in.More(); {
		var p listed
		if err := in.Decode(&p); err != nil {
			return nil, err
		}
		exports[p.ImportPath] = p.Export
		if strings.HasPrefix(p.ImportPath, harness) {
			err = c.read(positions, p, p.GoFiles)
		} else if len(tests) > 0 && slices.Contains(p.GoFiles, tests[0]) {
			p.ImportPath, _, _ = strings.Cut(p.ImportPath, " ")
			err = c.read(positions, p, tests)
		}
		if err != nil {
			return nil, err
		}
	}
	return c, nil
}

// read adds the calls in some files of a package.
func (c *Calls) read(positions *token.FileSet, p listed, callers []string) (err error) {
	files := make([]*ast.File, len(p.GoFiles))
	for i, name := range p.GoFiles {
		if files[i], err = parser.ParseFile(positions, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution); err != nil {
			return err
		}
	}
	info := &types.Info{Selections: map[*ast.SelectorExpr]*types.Selection{}}
	if _, err := (&types.Config{Importer: c}).Check(p.ImportPath, positions, files, info); err != nil {
		return err
	}
	for call, s := range info.Selections {
		method, ok := s.Obj().(*types.Func)
		if !ok || !slices.Contains(callers, filepath.Base(positions.File(call.Pos()).Name())) {
			continue
		}
		c.used[method.Origin().FullName()] = true
		if through, ok := method.Signature().Recv().Type().Underlying().(*types.Interface); ok {
			c.indirect[method.Name()] = append(c.indirect[method.Name()], through)
		}
	}
	return nil
}

// lifecycle are the methods that every driver calls, through service.Node.
var lifecycle = []string{"Shutdown", "Done", "Err"}

func (c *Calls) has(receiver types.Type, method *types.Func) bool {
	isNode := types.NewMethodSet(receiver).Lookup(nil, "Shutdown") != nil
	return c.used[method.Origin().FullName()] || slices.Contains(lifecycle, method.Name()) && isNode ||
		slices.ContainsFunc(c.indirect[method.Name()], func(through *types.Interface) bool { return types.Implements(receiver, through) })
}

// isPublic reports whether a user can call a method. Only Tenet's own packages can
// call one that takes a private.Key.
func isPublic(method *types.Func) bool {
	for parameter := range method.Signature().Params().Variables() {
		if parameter.Type().String() == "github.com/tenet-go/tenet/internal/private.Key" {
			return false
		}
	}
	return method.Exported()
}

// Gaps returns a line for each method of d.API that is neither called nor in d.Uncalled,
// and for each entry there that names no such method.
func (c *Calls) Gaps(d *service.Description) (gaps []string, _ error) {
	unused := maps.Clone(d.Uncalled)
	for _, pointer := range d.API {
		object, err := c.lookUp(pointer)
		if err != nil {
			return nil, err
		}
		receiver := receiverOf(object)
		for s := range types.NewMethodSet(receiver).Methods() {
			name := object.Name() + "." + s.Obj().Name()
			delete(unused, name)
			method := s.Obj().(*types.Func)
			if isPublic(method) && !c.has(receiver, method) && d.Uncalled[name] == "" {
				gaps = append(gaps, name+" is not called: call it, or give the reason in Uncalled")
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(unused)) {
		gaps = append(gaps, name+" is in Uncalled, but is no method of the API")
	}
	return gaps, nil
}

// Unlisted returns the types that are in no API, although they are in the package of
// one that is, and have a method that takes a context.
func (c *Calls) Unlisted(all ...*service.Description) (names []string, _ error) {
	api, packages := map[types.Object]bool{}, map[*types.Package]bool{}
	for _, d := range all {
		for _, pointer := range d.API {
			object, err := c.lookUp(pointer)
			if err != nil {
				return nil, err
			}
			api[object], packages[object.Pkg()] = true, true
		}
	}
	for p := range packages {
		for _, name := range p.Scope().Names() {
			t, ok := p.Scope().Lookup(name).(*types.TypeName)
			if ok && t.Exported() && !t.IsAlias() && !types.IsInterface(t.Type()) && !api[t] && takesContext(t) {
				names = append(names, p.Path()+"."+name)
			}
		}
	}
	slices.Sort(names)
	return names, nil
}

func takesContext(t types.Object) bool {
	for s := range types.NewMethodSet(receiverOf(t)).Methods() {
		if in := s.Obj().(*types.Func).Signature().Params(); s.Obj().Exported() && in.Len() > 0 && in.At(0).Type().String() == "context.Context" {
			return true
		}
	}
	return false
}

func receiverOf(t types.Object) types.Type {
	if types.IsInterface(t.Type()) {
		return t.Type()
	}
	return types.NewPointer(t.Type())
}

func (c *Calls) lookUp(pointer any) (types.Object, error) {
	t := reflect.TypeOf(pointer).Elem()
	p, err := c.Import(t.PkgPath())
	if err != nil {
		return nil, err
	}
	name, _, _ := strings.Cut(t.Name(), "[")
	return p.Scope().Lookup(name), nil
}
