//go:build extended

package docs

import (
	"go/ast"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// unknownPart stands for an operand of a concatenation that is not constant.
const unknownPart = "%v"

// message is a string of production code, with its concatenations evaluated.
type message struct{ file, text string }

// codebase has the parsed production code of all modules.
type codebase struct {
	files map[string]*ast.File
	// values has the initializer of each name at package level, by "dir.name".
	values map[string]ast.Expr
}

// notProduction matches tests, and the tools whose strings are source code or
// command lines that they run themselves.
var notProduction = regexp.MustCompile(`_test\.go$|testdata/|^(mutants|internal/selftest|internal/verifier)/`)

// production is shared by the tests, none of which is parallel.
var production codebase

func readCodebase(t *testing.T) codebase {
	if production.files == nil {
		sources := files(t, ".go")
		maps.DeleteFunc(sources, func(file, _ string) bool { return notProduction.MatchString(file) })
		production = parseCodebase(t, sources)
	}
	return production
}

func parseCodebase(t *testing.T, sources map[string]string) codebase {
	c := codebase{files: map[string]*ast.File{}, values: map[string]ast.Expr{}}
	for file, text := range sources {
		c.files[file] = parseGo(t, file, text)
		for _, spec := range topLevelSpecs[*ast.ValueSpec](c.files[file]) {
			if len(spec.Names) != len(spec.Values) {
				continue
			}
			for i, name := range spec.Names {
				c.values[path.Dir(file)+"."+name.Name] = spec.Values[i]
			}
		}
	}
	return c
}

func topLevelSpecs[S ast.Spec](file *ast.File) (all []S) {
	for _, declaration := range file.Decls {
		if group, ok := declaration.(*ast.GenDecl); ok {
			for _, spec := range group.Specs {
				if spec, ok := spec.(S); ok {
					all = append(all, spec)
				}
			}
		}
	}
	return all
}

// messages returns the strings that have a space. The others are names, keys or
// the arguments of some program.
func (c codebase) messages() (all []message) {
	for _, file := range slices.Sorted(maps.Keys(c.files)) {
		for _, text := range c.texts(path.Dir(file), c.files[file]) {
			if strings.Contains(text, " ") {
				all = append(all, message{file, text})
			}
		}
	}
	return all
}

// texts returns each literal and each concatenation below a node.
func (c codebase) texts(dir string, root ast.Node) (all []string) {
	ast.Inspect(root, func(node ast.Node) bool {
		expression, ok := node.(ast.Expr)
		if !ok || !slices.ContainsFunc(operands(expression), isStringLiteral) {
			return true
		}
		all = append(all, c.evaluate(dir, expression))
		for _, operand := range operands(expression) {
			if !isStringLiteral(operand) {
				all = append(all, c.texts(dir, operand)...) // such as the format of a Sprintf
			}
		}
		return false
	})
	return all
}

// operands returns the parts of a sum, or else the expression itself.
func operands(e ast.Expr) []ast.Expr {
	if sum, ok := ast.Unparen(e).(*ast.BinaryExpr); ok && sum.Op == token.ADD {
		return append(operands(sum.X), operands(sum.Y)...)
	}
	return []ast.Expr{e}
}

func isStringLiteral(e ast.Expr) bool {
	literal, ok := e.(*ast.BasicLit)
	return ok && literal.Kind == token.STRING
}

// evaluate joins the operands, and resolves the constants of the package in dir.
func (c codebase) evaluate(dir string, e ast.Expr) string {
	var text strings.Builder
	for _, operand := range operands(e) {
		name, isName := operand.(*ast.Ident)
		switch {
		case isStringLiteral(operand):
			value, _ := strconv.Unquote(operand.(*ast.BasicLit).Value) // the parser has checked it
			text.WriteString(value)
		case isName && c.values[dir+"."+name.Name] != nil:
			text.WriteString(c.evaluate(dir, c.values[dir+"."+name.Name]))
		default:
			text.WriteString(unknownPart)
		}
	}
	return text.String()
}

// checkMessages reports the faults that find returns for each message. It demands
// one for each faulty expression, which it places in the given file.
func checkMessages(t *testing.T, c codebase, find func(message) []string, faulty ...message) {
	for _, f := range faulty {
		sample := parseCodebase(t, map[string]string{f.file: "package p\nconst nothing = `nothing`\nvar _ = " + f.text})
		require.Len(t, sample.messages(), 1, f.text)
		require.NotEmpty(t, find(sample.messages()[0]), "not noticed: %s", f.text)
	}
	for _, m := range c.messages() {
		for _, fault := range find(m) {
			t.Errorf("%s: %s, in %.200q", m.file, fault, m.text)
		}
	}
}
