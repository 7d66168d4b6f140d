// Package symbolic proves theorems about Go code: it executes their SSA form for
// arbitrary arguments, and has a solver check each obligation on the way.
//
// Branches are merged where they meet, calls are inlined or replaced by proved
// contracts, and loops are executed by induction. A construct that the package does
// not know becomes the obligation that it is unreachable.
package symbolic

import (
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/packages"
	"golang.org/x/tools/go/ssa"
	"golang.org/x/tools/go/ssa/ssautil"
	"golang.org/x/tools/go/types/typeutil"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/verifier/rules"
)

// Source says which package to load.
type Source struct {
	// Dir is the root of the module, and Package a pattern such as ./paxos.
	Dir, Package string
	// Overlay replaces Go files, by absolute path.
	Overlay map[string][]byte
	// Specs is the directory spec.
	Specs fs.FS
	// Plain leaves the proof files out.
	Plain bool
}

// Program is a package with its proofs.
type Program struct {
	source     Source
	ssa        *ssa.Program
	root       *packages.Package
	rules      *rules.Module
	declared   proof.Rules
	directives []*directive
	machine    *stateMachine // nil unless the package declares one
	functions  map[*ssa.Function]*function
	assigned   map[*ssa.Global]bool // other than by their initializers
	proofFiles map[string]*ast.File
	constructs map[ssa.Instruction]string // see admit
	initOrder  map[types.Object]int       // of the variables with initializers, from 1
	printers   []types.Type               // see notePrinter
	printable  typeutil.Map               // see printEffects

	literalEntries map[token.Pos]bool // see noteLiteralEntries
}

// Load reads a package, with the build tag "proof".
func Load(ctx context.Context, s Source) (*Program, error) {
	all, root, err := loadPackages(ctx, s)
	if err != nil {
		return nil, err
	}
	p := &Program{source: s, root: root, functions: map[*ssa.Function]*function{}, assigned: map[*ssa.Global]bool{}, proofFiles: map[string]*ast.File{}}
	p.constructs = map[ssa.Instruction]string{}
	p.initOrder = map[types.Object]int{}
	p.literalEntries = map[token.Pos]bool{}
	p.ssa, _ = ssautil.Packages(all, ssa.InstantiateGenerics|ssa.GlobalDebug)
	p.ssa.Build()
	for _, pkg := range all {
		p.noteDeclarations(pkg)
		for _, file := range pkg.Syntax {
			p.noteLiteralEntries(file)
			if len(file.Comments) > 0 && file.Comments[0].List[0].Text == proofConstraint {
				p.proofFiles[p.ssa.Fset.File(file.Pos()).Name()] = file
			}
			if pkg == root || !declaresNode(pkg) {
				err = errors.Join(err, p.readDirectives(pkg, file))
			}
		}
		if !s.Plain {
			err = errors.Join(err, s.checkExcluded(pkg))
		}
	}
	if err := errors.Join(err, p.checkSeparate(all)); err != nil {
		return nil, err
	}
	return p, errors.Join(p.readRules(), p.readStateMachine())
}

// IsPatched reports whether the overlay of the source replaces a loaded file.
func (p *Program) IsPatched() (patched bool) {
	p.ssa.Fset.Iterate(func(file *token.File) bool {
		_, patched = p.source.Overlay[file.Name()]
		return !patched
	})
	return patched
}

// declaresNode reports whether a package has a proof of its own nodes. The proof of
// a package that imports it executes its code, and uses none of its directives.
func declaresNode(pkg *packages.Package) bool {
	for _, file := range pkg.Syntax {
		for _, group := range file.Comments {
			if slices.ContainsFunc(group.List, func(c *ast.Comment) bool { return c.Text == "//proof:node" }) {
				return true
			}
		}
	}
	return false
}

// proofConstraint is the first comment of each file of a proof.
const proofConstraint = "//go:build proof"

var mentionsProof = regexp.MustCompile(`(?m)^//go:build .*\bproof\b`)

// checkExcluded refuses a file that the tag "proof" may replace with another: users
// would run code that was not proved.
func (s Source) checkExcluded(pkg *packages.Package) error {
	for _, name := range pkg.IgnoredFiles {
		text, err := s.read(name)
		if err != nil {
			return err
		}
		if !strings.HasSuffix(name, "_test.go") && mentionsProof.Match(text) {
			return fmt.Errorf("%s is left out of the proof: remove the tag proof from its build constraint", name)
		}
	}
	return nil
}

func (s Source) read(name string) ([]byte, error) {
	if text, patched := s.Overlay[name]; patched {
		return text, nil
	}
	return os.ReadFile(name)
}

// loadPackages returns the source of the package and of what it imports, except
// for most of the standard library.
func loadPackages(ctx context.Context, s Source) (all []*packages.Package, root *packages.Package, err error) {
	config := &packages.Config{
		Context: ctx, Dir: s.Dir, BuildFlags: []string{"-tags=proof"}, Env: append(os.Environ(), "GOWORK=off"),
		Mode: packages.NeedName | packages.NeedImports | packages.NeedDeps | packages.NeedModule, Overlay: s.Overlay,
	}
	if s.Plain {
		config.BuildFlags = nil
	}
	roots, err := packages.Load(config, s.Package)
	if err != nil {
		return nil, nil, err
	}
	if len(roots) != 1 {
		return nil, nil, fmt.Errorf("%s matches %d packages, expected one", s.Package, len(roots))
	}
	paths := []string{s.Package}
	for pkg := range packages.Postorder(roots) {
		if pkg.Module != nil || pkg.PkgPath == "slices" || pkg.PkgPath == "cmp" {
			paths = append(paths, pkg.PkgPath)
		}
	}
	config.Mode = packages.LoadSyntax
	if all, err = packages.Load(config, paths...); err != nil {
		return nil, nil, err
	}
	slices.SortFunc(all, func(a, b *packages.Package) int { return strings.Compare(a.PkgPath, b.PkgPath) })
	for _, pkg := range all {
		for _, e := range pkg.Errors {
			err = errors.Join(err, e)
		}
		if pkg.ID == roots[0].ID {
			root = pkg
		}
	}
	return all, root, err
}

// readRules loads what the package's variable of type proof.Rules names.
func (p *Program) readRules() (err error) {
	for _, init := range p.root.TypesInfo.InitOrder {
		literal, ok := init.Rhs.(*ast.CompositeLit)
		if !ok || !isVocabulary(init.Lhs[0].Type(), "Rules") {
			continue
		}
		fields := map[string]string{}
		for _, e := range literal.Elts {
			field, ok := e.(*ast.KeyValueExpr)
			if !ok || p.root.TypesInfo.Types[field.Value].Value == nil {
				return fmt.Errorf("%s: expected the name of a field and a constant", p.position(e.Pos()))
			}
			fields[types.ExprString(field.Key)] = constant.StringVal(p.root.TypesInfo.Types[field.Value].Value)
		}
		p.declared = proof.Rules{Config: fields["Config"], Constants: fields["Constants"], Definitions: fields["Definitions"]}
		p.rules, err = rules.Load(p.source.Specs, p.declared)
	}
	return err
}

// position returns a file and a line.
func (p *Program) position(pos token.Pos) string {
	at := p.ssa.Fset.Position(pos)
	name, err := filepath.Rel(p.source.Dir, at.Filename)
	if err != nil || !filepath.IsLocal(name) {
		name = filepath.Join(filepath.Base(filepath.Dir(at.Filename)), filepath.Base(at.Filename))
	}
	return fmt.Sprintf("%s:%d", filepath.ToSlash(name), at.Line)
}

// positionOf returns the position of an instruction, or else that of its function.
func positionOf(instr ssa.Instruction) token.Pos {
	if instr.Pos().IsValid() {
		return instr.Pos()
	}
	return instr.Parent().Pos()
}

// line returns the source text at a position.
func (p *Program) line(pos token.Pos) string {
	at := p.ssa.Fset.Position(pos)
	text, _ := p.source.read(at.Filename) // only for messages
	if lines := strings.Split(string(text), "\n"); at.Line > 0 && at.Line <= len(lines) {
		return strings.TrimSpace(lines[at.Line-1])
	}
	return ""
}

// function is a function with what the directives say about it.
type function struct {
	*ssa.Function
	*flow      // nil without source
	open       openOrder
	name       string
	path       string // the package's path, the receiver's type, and the name
	proof      bool   // it is part of a proof
	wraps      bool
	lemma      bool
	splitIn    []*ssa.Function // theorems
	invariants []*directive
	wrapper    *directive
}

func (f *function) splits(theorem *ssa.Function) bool { return slices.Contains(f.splitIn, theorem) }

func (p *Program) function(fn *ssa.Function) *function {
	if f := p.functions[fn]; f != nil {
		return f
	}
	f := &function{Function: fn, name: shortName(fn, p.root.Types)}
	f.path = strings.NewReplacer("(", "", ")", "", "*", "").Replace(withoutTypeArguments(fn.String()))
	f.proof = p.proofFiles[p.ssa.Fset.Position(fn.Pos()).Filename] != nil || strings.HasPrefix(f.path, vocabularyPath+".")
	if len(fn.Blocks) > 0 {
		f.flow = newFlow(fn)
		f.open = newOpenOrder(fn, f.order)
	}
	for _, d := range p.directives {
		switch {
		case d.isStep(): // it does not stand in for its target
		case d.target == fn:
			f.wrapper = d
		case d.kind == "lemma" || d.kind == "axiom":
			f.lemma = f.lemma || d.fn == fn
		case d.name != shortName(fn, d.fn.Pkg.Pkg):
		case d.kind == "wraps":
			f.wraps = true
		case d.kind == "split":
			f.splitIn = append(f.splitIn, d.fn)
		case d.kind == "loop":
			f.invariants = append(f.invariants, d)
		}
	}
	p.functions[fn] = f
	return f
}

var (
	typeArguments = regexp.MustCompile(`\[[^\[\]]*\]`)
	directories   = regexp.MustCompile(`[\w./-]*/`)
)

func withoutTypeArguments(name string) string {
	for typeArguments.MatchString(name) {
		name = typeArguments.ReplaceAllString(name, "")
	}
	return name
}

// shortName returns what the directives of a package call a function.
func shortName(fn *ssa.Function, from *types.Package) string {
	return directories.ReplaceAllString(withoutTypeArguments(fn.RelString(from)), "")
}
