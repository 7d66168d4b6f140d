//go:build extended

package userdocs

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	inlineCode = regexp.MustCompile("`[^`]+`")
	// qualifiedName matches kv.In, Config.Dir and replicated.Config.Dir.
	qualifiedName = regexp.MustCompile(`\b[A-Za-z]\w*(\.[A-Z]\w*)+`)
	// packagePath matches ./raft and kv/cluster, also after the module's path.
	packagePath = regexp.MustCompile(`[\w.-]+(/[\w-]+)+`)
	fuzzName    = regexp.MustCompile(`\bFuzz\w+`)
	fuzzTarget  = regexp.MustCompile(`(?m)^func (Fuzz\w+)\(`)
)

// shownNames returns what looks like a name or a path in the code of the pages,
// each with a page that shows it. A path begins with "./".
func shownNames(pages []page) map[string]string {
	shown := map[string]string{}
	for _, p := range pages {
		code := strings.Join(inlineCode.FindAllString(p.prose, -1), "\n")
		for _, b := range p.blocks {
			code += "\n" + b.text
		}
		for _, name := range qualifiedName.FindAllString(code, -1) {
			// Each two neighbors count, since the first part may be a variable.
			parts := strings.Split(name, ".")
			for i := 1; i < len(parts); i++ {
				shown[parts[i-1]+"."+parts[i]] = p.path
			}
			shown[name] = p.path
		}
		for _, dir := range packagePath.FindAllString(code, -1) {
			shown["./"+path.Clean(strings.TrimPrefix(dir, modulePath+"/"))] = p.path
		}
		for _, name := range fuzzName.FindAllString(code, -1) {
			shown[name] = p.path
		}
	}
	return shown
}

// pathsAndTargets returns the paths of the packages for users, and the names of
// all fuzz targets.
func (s sources) pathsAndTargets() map[string]bool {
	found := map[string]bool{}
	for file, text := range s {
		if path.Ext(file) != ".go" {
			continue
		}
		if !notForUsers.MatchString(file) {
			found["./"+path.Dir(file)] = true
		}
		for _, match := range fuzzTarget.FindAllStringSubmatch(text, -1) {
			found[match[1]] = true
		}
	}
	return found
}

// isLibrary reports whether a file belongs to a package that users may import.
func isLibrary(file string) bool {
	isCode := path.Ext(file) == ".go" && !strings.HasSuffix(file, "_test.go")
	return isCode && !notForUsers.MatchString(file) && !strings.HasPrefix(file, "examples/")
}

// declaredNames returns the names that the library declares, in the three forms of
// qualifiedName. It only parses, so that the release need not be compiled.
func (s sources) declaredNames(t *testing.T) map[string]bool {
	declared := map[string]bool{}
	for file, text := range s {
		if !isLibrary(file) {
			continue
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		require.NoError(t, err)
		if syntax.Name.Name == "main" {
			continue
		}
		for _, name := range namesIn(syntax) {
			declared[syntax.Name.Name+"."+name] = true
			if strings.Contains(name, ".") && token.IsExported(name) {
				declared[name] = true
			}
		}
	}
	return declared
}

// namesIn returns a file's top-level names, and its fields and methods as Type.Name.
func namesIn(file *ast.File) (names []string) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			names = append(names, receiverPrefix(node)+node.Name.Name)
		case *ast.ValueSpec:
			for _, name := range node.Names {
				names = append(names, name.Name)
			}
		case *ast.TypeSpec:
			names = append(names, node.Name.Name)
			for _, member := range membersOf(node.Type) {
				for _, name := range member.Names {
					names = append(names, node.Name.Name+"."+name.Name)
				}
			}
		default:
			return true
		}
		return false // the names within a declaration are local
	})
	return names
}

// receiverPrefix returns "Type." for a method, and "" for a function.
func receiverPrefix(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return ""
	}
	generic := strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
	name, _, _ := strings.Cut(generic, "[")
	return name + "."
}

func membersOf(definition ast.Expr) []*ast.Field {
	switch definition := definition.(type) {
	case *ast.StructType:
		return definition.Fields.List
	case *ast.InterfaceType:
		return definition.Methods.List
	}
	return nil
}

// importLibrary returns the packages of the checkout that users may import.
func importLibrary(t *testing.T, checkout sources) (packages []*types.Package) {
	importPaths := map[string]bool{}
	for file := range checkout {
		if isLibrary(file) {
			importPaths[path.Join(modulePath, path.Dir(file))] = true
		}
	}
	list := []string{"list", "-e", "-f", `{{if ne .Name "main"}}{{.ImportPath}}{{end}}`}
	importable := strings.Fields(runGo(t, slices.AppendSeq(list, maps.Keys(importPaths))...))
	compiled := compile(t, importable)
	for _, importPath := range importable {
		p, err := compiled.Import(importPath)
		require.NoError(t, err, importPath)
		packages = append(packages, p)
	}
	return packages
}

// provides reports whether a package has a name in one of the forms of
// qualifiedName. It uses the types, since an alias or a promoted field serves too.
func provides(p *types.Package, name string) bool {
	name, isQualified := strings.CutPrefix(name, p.Name()+".")
	owner, member, isMember := strings.Cut(name, ".")
	object := p.Scope().Lookup(owner)
	if object == nil || !isMember {
		return object != nil && isQualified
	}
	found, _, _ := types.LookupFieldOrMethod(object.Type(), true, nil, member)
	return found != nil
}

// A page does not say which of the packages named group, or which of the types
// named Config, it means. So any of them may provide a name.
func TestShownNamesExist(t *testing.T) {
	released, checkout := readTrees(t)
	existed := released.declaredNames(t)
	maps.Copy(existed, released.pathsAndTargets())
	pathsAndTargets := checkout.pathsAndTargets()
	library := importLibrary(t, checkout)

	shown := shownNames(released.userPages())
	maps.DeleteFunc(shown, func(name, _ string) bool { return !existed[name] }) // another library's, or a variable
	t.Logf("the pages show %d names", len(shown))
	for _, sample := range []string{"tenet.StartKV", "Node.Activate", "./kv/cluster", "FuzzDecodeRaft"} {
		require.NotEmpty(t, shown[sample], "the search misses %s", sample)
	}

	var gone, faults []string
	for _, name := range slices.Sorted(maps.Keys(shown)) {
		if pathsAndTargets[name] || slices.ContainsFunc(library, func(p *types.Package) bool { return provides(p, name) }) {
			continue
		}
		gone = append(gone, name)
		if !slices.Contains(goneNames, name) {
			faults = append(faults, fmt.Sprintf("%s shows %q, which is gone", shown[name], name))
		}
	}
	for _, name := range goneNames {
		if !slices.Contains(gone, name) {
			faults = append(faults, fmt.Sprintf("%q exists, or no page shows it: delete it from breaks_test.go", name))
		}
	}
	report(t, faults)
}
