package symbolic

import (
	"cmp"
	"fmt"
	"go/token"
	"maps"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"
	"golang.org/x/tools/go/ssa/ssautil"
)

// Counts measure a proof.
type Counts struct {
	Theorems, Cases int
	// Obligations includes those that need no solver, and Queries does not.
	Obligations, Queries int
	// Cached counts the queries that the cache has answered instead.
	Cached int
	// Paths counts the paths through the production code that the theorems call,
	// with one iteration for each loop. Not all of them are feasible.
	Paths float64
}

// Report is the result of proving a package.
type Report struct {
	Counts
	Failures []Failure
	// Assumed has the texts of proof.Assume, Models the trusted models of the standard
	// library, Invariants those of proof.Use, and Rules those of proof.Rule.
	Assumed, Models, Invariants, Rules map[string]bool
	// Constructs has those of the function Constructs that were executed.
	Constructs map[string]bool
	// Unreachable counts the branches that //proof:unreachable lists.
	Unreachable int

	program *Program
	closed  bool // see Program.isClosed
	// The current theorem: the function with its directives, and its own name and
	// parameters.
	theorem    *ssa.Function
	name       string
	parameters []*ssa.Parameter

	network    []any               // the functions of the proof.Network
	harmless   map[string][]string // types, by role and kind
	live       map[liveBlock]*ssa.BasicBlock
	blocks     map[*function]map[*ssa.BasicBlock]bool
	used       map[*directive]bool
	unbound    map[*directive]string
	hypotheses map[hypothesis]bool // whether it was proved anywhere
	reached    map[site]bool
	relies     reliance
}

// hypothesis is a call of proof.Assert.
type hypothesis struct {
	position token.Pos
	name     string
}

// site is a point that must be reachable.
type site = hypothesis

// Failure is an obligation that was not proved.
type Failure struct {
	Theorem, Case, Name string
	// Answer is that of the solver, if it was asked.
	Answer string
	// Stack has positions with their source, innermost first.
	Stack []string
	// Hints name the loop invariants that no longer fit the code.
	Hints   []string
	Example *Example
}

func (f Failure) String() string {
	var b strings.Builder
	fmt.Fprintf(&b, "FAIL %s: %s", f.Theorem, f.Name)
	if f.Answer != "" {
		fmt.Fprintf(&b, " (%s)", f.Answer)
	}
	if f.Case != "" {
		fmt.Fprintf(&b, "\n  case: %s", f.Case)
	}
	for _, at := range f.Stack {
		fmt.Fprintf(&b, "\n  at %s", at)
	}
	for _, hint := range f.Hints {
		fmt.Fprintf(&b, "\n  %s", hint)
	}
	if f.Example != nil {
		fmt.Fprintf(&b, "\n%s", f.Example)
	}
	return b.String()
}

func newReport(p *Program) *Report {
	return &Report{
		Assumed: map[string]bool{}, Models: map[string]bool{}, Invariants: map[string]bool{}, Rules: map[string]bool{},
		program: p, blocks: map[*function]map[*ssa.BasicBlock]bool{}, used: map[*directive]bool{}, unbound: map[*directive]string{},
		hypotheses: map[hypothesis]bool{}, reached: map[site]bool{},
		closed: p.isClosed(), harmless: map[string][]string{},
	}
}

func (r *Report) cover(f *function, b *ssa.BasicBlock) {
	if f.proof || f.Syntax() == nil || !strings.Contains(f.path, "/") {
		return
	}
	if r.blocks[f] == nil {
		r.blocks[f] = map[*ssa.BasicBlock]bool{}
	}
	r.blocks[f][b] = true
}

// Functions returns the production functions that were executed.
func (r *Report) Functions() []string {
	names := map[string]bool{}
	for f := range r.blocks {
		names[f.name] = true
	}
	return slices.Sorted(maps.Keys(names))
}

// Lines counts the lines of the package's proof files, without comments and empty
// lines.
func (r *Report) Lines() (n int) {
	for _, file := range r.program.root.Syntax {
		in := r.program.ssa.Fset.File(file.Pos())
		if r.program.proofFiles[in.Name()] == nil {
			continue
		}
		for i := range in.LineCount() {
			if line := r.program.line(in.LineStart(i + 1)); line != "" && !strings.HasPrefix(line, "//") {
				n++
			}
		}
	}
	return n
}

// Assumptions returns all that the package's proof takes for granted, beyond what
// every proof does.
func (r *Report) Assumptions() (all []string) {
	all = slices.Collect(maps.Keys(r.Assumed))
	for h, proved := range r.hypotheses {
		if !proved {
			all = append(all, h.name)
		}
	}
	for d := range r.used {
		switch d.kind {
		case "trusted":
			all = append(all, fmt.Sprintf("assumed contract of %#q: %s", d.name, d.reason))
		case "axiom":
			all = append(all, d.reason)
		case "uncalled":
			all = append(all, fmt.Sprintf("no host calls %#q", d.name))
		}
	}
	for outputs, names := range r.harmless {
		all = append(all, "harmless "+outputs+": `"+strings.Join(names, "`, `")+"`")
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func (r *Report) noteHarmless(outputs, name string) {
	if !slices.Contains(r.harmless[outputs], name) {
		r.harmless[outputs] = append(r.harmless[outputs], name)
	}
}

// axiom returns the directive that makes fn an axiom, or nil.
func (r *Report) axiom(fn *ssa.Function) *directive {
	for _, d := range r.program.directives {
		if d.kind == "axiom" && d.fn == fn {
			return d
		}
	}
	return nil
}

func (r *Report) noteAxiom(fn *ssa.Function) {
	if d := r.axiom(fn); d != nil {
		r.used[d] = true
	}
}

// finish adds the failures that only all theorems together show.
func (r *Report) finish() {
	p := r.program
	if p.machine != nil {
		r.checkWriters()
	}
	for _, d := range p.directives {
		if d.kind != "loop" || r.used[d] || d.fn.Pkg.Pkg != p.root.Types {
			continue
		}
		r.Failures = append(r.Failures, Failure{
			Theorem: d.fn.Name(), Stack: p.describe(d.fn.Pos()), Name: outdated(d, cmp.Or(r.unbound[d], "no theorem reaches such a loop")),
		})
	}
	if len(r.Failures) > 0 {
		return // a false obligation makes what follows it unreachable
	}
	for _, s := range slices.SortedFunc(maps.Keys(r.reached), func(a, b site) int { return int(a.position - b.position) }) {
		if !r.reached[s] {
			r.Failures = append(r.Failures, Failure{Theorem: "vacuity", Name: s.name + " is unreachable", Stack: p.describe(s.position)})
		}
	}
	if r.live != nil {
		r.checkBranches()
	}
}

func outdated(d *directive, why string) string {
	return fmt.Sprintf("update or remove the invariant %s of loop %d of %s: %s", d.fn.Name(), d.loop, d.name, why)
}

// hints explains a failure after a refactoring.
func (r *Report) hints() (all []string) {
	for _, d := range r.program.directives {
		switch {
		case d.kind != "loop" || r.used[d]:
		case r.unbound[d] != "":
			all = append(all, outdated(d, r.unbound[d]))
		case !r.program.hasLoop(d):
			all = append(all, outdated(d, "there is no such loop"))
		}
	}
	return all
}

func (p *Program) hasLoop(d *directive) bool {
	for fn := range ssautil.AllFunctions(p.ssa) {
		if len(fn.Blocks) > 0 && strings.HasSuffix(d.name, withoutTypeArguments(fn.Name())) && shortName(fn, d.fn.Pkg.Pkg) == d.name {
			return len(newFlow(fn).loops) >= d.loop
		}
	}
	return false
}

func (p *Program) describe(stack ...token.Pos) (lines []string) {
	for _, pos := range stack {
		if pos.IsValid() {
			lines = append(lines, p.position(pos)+": "+p.line(pos))
		}
	}
	return lines
}
