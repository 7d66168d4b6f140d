package symbolic

import (
	"errors"
	"fmt"
	"go/ast"
	"go/types"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/ssa"
)

// directive is a line "//proof:kind name ..." in the doc comment of fn.
type directive struct {
	kind, name string
	fn         *ssa.Function
	loop       int
	reason     string        // why a contract or an axiom is trusted
	condition  string        // of a branch that is unreachable
	target     *ssa.Function // what fn stands in for
}

func (p *Program) readDirectives(pkg *packages.Package, file *ast.File) (err error) {
	if pkg.PkgPath == vocabularyPath {
		p.proofFiles[p.ssa.Fset.File(file.Pos()).Name()] = file
		return nil // its comments only describe the directives
	}
	owners := map[*ast.CommentGroup]*ssa.Function{}
	for _, decl := range file.Decls {
		if decl, ok := decl.(*ast.FuncDecl); ok && decl.Doc != nil {
			owners[decl.Doc] = p.ssa.FuncValue(pkg.TypesInfo.Defs[decl.Name].(*types.Func))
		}
	}
	for _, group := range file.Comments {
		for _, comment := range group.List {
			text, ok := strings.CutPrefix(comment.Text, "//proof:")
			if !ok {
				continue
			}
			if p.proofFiles[p.ssa.Fset.File(file.Pos()).Name()] == nil {
				return fmt.Errorf("%s: a file with directives must begin with %s", p.position(comment.Pos()), proofConstraint)
			}
			d, wrong := p.newDirective(owners[group], strings.Fields(text))
			if wrong == nil && d.kind == "unreachable" && group.Text() == "" {
				wrong = errors.New("expected the reason in the same comment")
			}
			if wrong != nil {
				err = errors.Join(err, fmt.Errorf("%s: %s: %w", p.position(comment.Pos()), comment.Text, wrong))
				continue
			}
			p.directives = append(p.directives, d)
		}
	}
	return err
}

func (p *Program) newDirective(fn *ssa.Function, words []string) (d *directive, err error) {
	if fn == nil || fn.TypeParams().Len() > 0 {
		return nil, errors.New("expected it in the doc comment of a function that is not generic")
	}
	words = append(words, "", "")
	d = &directive{kind: words[0], name: words[1], fn: fn}
	rest := strings.TrimSpace(strings.Join(words[2:], " "))
	switch {
	case (d.kind == "theorem" || d.kind == "lemma") && d.name == "":
	case (d.kind == "split" || d.kind == "wraps" || d.kind == "uncalled") && d.name != "" && rest == "":
	case d.kind == "node" && d.name == "":
		err = checkDeclaration(fn)
	case d.kind == "invariant" && d.name == "":
	case d.kind == "outside" && rest != "":
		d.reason = rest
	case d.isStep() && rest == "":
		err = p.findTarget(d)
	case d.kind == "axiom" && d.name != "":
		d.name, d.reason = "", strings.TrimSpace(d.name+" "+rest)
	case d.kind == "unreachable" && rest != "":
		d.condition = rest
	case d.kind == "loop":
		d.loop, err = strconv.Atoi(rest)
	case (d.kind == "contract" || d.kind == "around") && rest == "", d.kind == "trusted" && rest != "":
		d.reason = rest
		err = p.findTarget(d)
	default:
		err = errors.New("expected one of the directives that `go doc ./internal/proof` lists")
	}
	return d, err
}

// findTarget finds the one call of the function that d stands in for.
func (p *Program) findTarget(d *directive) error {
	var calls []*ssa.Call
	for _, b := range d.fn.Blocks {
		for _, instr := range b.Instrs {
			if call, ok := instr.(*ssa.Call); ok && call.Call.StaticCallee() != nil && shortName(call.Call.StaticCallee(), d.fn.Pkg.Pkg) == d.name {
				calls = append(calls, call)
			}
		}
	}
	if len(calls) != 1 {
		return fmt.Errorf("the function calls %s %d times, expected once", d.name, len(calls))
	}
	d.target = calls[0].Call.StaticCallee()
	for _, b := range d.fn.Blocks {
		if _, returns := b.Instrs[len(b.Instrs)-1].(*ssa.Return); returns && !calls[0].Block().Dominates(b) {
			return fmt.Errorf("the function may return without calling %s", d.name)
		}
	}
	for _, l := range newFlow(d.fn).loops {
		if l.blocks[calls[0].Block()] {
			return fmt.Errorf("the function calls %s in a loop", d.name)
		}
	}
	if len(d.fn.Params) < len(calls[0].Call.Args) {
		return fmt.Errorf("expected the parameters of %s", d.name)
	}
	if slices.ContainsFunc(p.directives, func(other *directive) bool { return other.target == d.target }) {
		return fmt.Errorf("another function stands in for %s already", d.name)
	}
	return nil
}
