package matrix

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/mutants/syntax"
)

// selector is the file with the variable that selects a patch at run time.
const selector = "package %s\n\nimport \"os\"\n\nvar tenetPatch = os.Getenv(%q)\n"

// combine returns the mutants in a form that is compiled once for each package,
// since compiling takes most of a mutant's time. A function first checks whether
// one of its patches is selected, and then runs the patched body. The result is
// nil for a mutant that changes more than function bodies of one file.
func combine(root string, mutants []Mutant) []*Mutant {
	combined := make([]*Mutant, len(mutants))
	sources, packages := map[string]*source{}, map[string]map[string][]byte{}
	for i := range mutants {
		m := mutants[i]
		if m.Build != "" || len(m.Files) != 1 {
			continue
		}
		for file, changed := range m.Files {
			if sources[file] == nil {
				text, _ := os.ReadFile(filepath.Join(root, filepath.FromSlash(file))) // without text, nothing is combined
				sources[file] = parse(text)
			}
			id, dir := fmt.Sprint("patch ", i), path.Dir(file)
			if !strings.HasSuffix(file, ".go") || !sources[file].add(parse(changed), id) {
				continue
			}
			if packages[dir] == nil {
				packages[dir] = map[string][]byte{dir + "/tenet_patch.go": fmt.Appendf(nil, selector, sources[file].name, syntax.Variable)}
			}
			packages[dir][file] = sources[file].join()
			m.Files, m.Build, m.Env = packages[dir], "patches+"+fileName(dir), append(slices.Clone(m.Env), syntax.Variable+"="+id)
			combined[i] = &m
		}
	}
	return combined
}

// mergeBuilds gives the combined mutants of all packages one build.
func mergeBuilds(combined []*Mutant) {
	files := map[string][]byte{}
	for _, m := range combined {
		if m != nil {
			maps.Copy(files, m.Files)
			m.Files, m.Build = files, "patches"
		}
	}
}

// source is a Go file, cut at the bodies of its functions.
type source struct {
	name string // of the package; "" if the file does not parse
	// around has the text before each function's body, and after the last one.
	around    []string
	functions []function
}

type function struct {
	// body is without its opening brace. call is a statement that runs the body
	// as a function literal and returns; "" if that would change its meaning.
	body, call string
	// patches are the statements that run patched bodies.
	patches string
}

func parse(text []byte) *source {
	file, err := parser.ParseFile(token.NewFileSet(), "", text, parser.SkipObjectResolution)
	if err != nil {
		return &source{}
	}
	between := func(from, to token.Pos) string { return string(text[from-file.FileStart : to-file.FileStart]) }
	s, at := &source{name: file.Name.Name}, file.FileStart
	for _, declaration := range file.Decls {
		if f, ok := declaration.(*ast.FuncDecl); ok && f.Body != nil {
			s.around, at = append(s.around, between(at, f.Body.Lbrace+1)), f.Body.End()
			s.functions = append(s.functions, function{body: between(f.Body.Lbrace+1, at), call: call(f, between)})
		}
	}
	s.around = append(s.around, between(at, file.FileEnd))
	return s
}

// call returns the statement for function.call.
func call(f *ast.FuncDecl, between func(from, to token.Pos) string) string {
	body := between(f.Body.Pos(), f.Body.End())
	if strings.Contains(body, "recover()") { // it works only in the deferred function itself
		return ""
	}
	if hidesType(f) {
		return ""
	}
	var parameters, arguments []string
	for _, field := range f.Type.Params.List {
		for _, name := range field.Names {
			if name.Name == "_" {
				continue
			}
			kind := between(field.Type.Pos(), field.Type.End())
			parameters, arguments = append(parameters, name.Name+" "+kind), append(arguments, name.Name)
			if _, variadic := field.Type.(*ast.Ellipsis); variadic {
				arguments[len(arguments)-1] += "..."
			}
		}
	}
	literal := fmt.Sprintf("func(%s)%s%s(%s)", strings.Join(parameters, ", "), between(f.Type.Params.End(), f.Body.Pos()), body, strings.Join(arguments, ", "))
	if f.Type.Results == nil {
		return literal + "; return"
	}
	return "return " + literal
}

// hidesType reports whether a name in the signature hides one of its types or
// packages, as in f(host *host.Host). The body then cannot repeat the signature.
func hidesType(f *ast.FuncDecl) bool {
	var names []*ast.Ident
	used := map[string]bool{}
	for _, list := range []*ast.FieldList{f.Recv, f.Type.Params, f.Type.Results} {
		if list == nil {
			continue
		}
		for _, field := range list.List {
			names = append(names, field.Names...)
			for node := range ast.Preorder(field.Type) {
				if name, ok := node.(*ast.Ident); ok {
					used[name.Name] = true
				}
			}
		}
	}
	return slices.ContainsFunc(names, func(name *ast.Ident) bool { return used[name.Name] })
}

// add adds the bodies in which patched differs, under the name id. It reports
// false, and adds nothing, if anything else differs.
func (s *source) add(patched *source, id string) bool {
	if s.name == "" || !slices.Equal(s.around, patched.around) {
		return false
	}
	functions := slices.Clone(s.functions)
	for i, f := range patched.functions {
		if f.body == functions[i].body {
			continue
		}
		if f.call == "" {
			return false
		}
		functions[i].patches += fmt.Sprintf("\nif tenetPatch == %q { %s }\n", id, f.call)
	}
	s.functions = functions
	return true
}

// join returns the file with its patches.
func (s *source) join() (text []byte) {
	for i, f := range s.functions {
		text = append(text, s.around[i]+f.patches+f.body...)
	}
	return append(text, s.around[len(s.functions)]...)
}
