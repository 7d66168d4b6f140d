package symbolic

import (
	"go/types"
	"slices"
	"strings"

	"golang.org/x/tools/go/ssa"

	"github.com/tenet-go/tenet/internal/verifier/term"
)

// The restrictions on the proof of a package that declares kinds of nodes. The
// theorems of proof.Kind form an induction only if the author's functions stay
// in their roles, so the verifier checks who does what, and when.

// policy is the part of an executor that enforces them.
type policy struct {
	kind *kind // nil in a lemma or a contract
	// standalone is set in a //proof:theorem. The induction relies on none, so it may
	// call the code that it is about.
	standalone bool
	permitted  permission
	guarantee  func(step value) // nil while no rule may be applied
	ghost      map[*term.Term]bool

	lists       [][]types.Type // see proof.List
	regions     [][]area       // see proof.Own
	collecting  bool
	confinement *confinement
	rootOf      map[*place]*place
}

// permission mirrors the type of package proof.
type permission int64

const (
	assumptions permission = 1 << iota
	ghostWrites
)

// role is who has written a function.
type role int

const (
	standard   role = iota // the standard library, which acts for its caller
	production             // the code under proof
	author                 // a proof file beside that code
	induction              // package proof
)

func (f *function) role() role {
	switch {
	case strings.HasPrefix(f.path, vocabularyPath+"."):
		return induction
	case f.Object() != nil && f.Object().Pkg() != nil && f.Object().Pkg().Path() == vocabularyPath:
		return induction // a promoted method
	case f.proof:
		return author
	case strings.Contains(strings.Split(f.path, "/")[0], ".") && strings.Contains(f.path, "/"):
		return production
	}
	return standard
}

// actor returns the role on whose behalf the current instruction runs.
func (x *executor) actor() role {
	for f := x.frame; f != nil; f = f.caller {
		if f.callsTarget() {
			return production
		}
		if role := f.fn.role(); role != standard {
			return role
		}
	}
	return standard
}

// callsTarget reports whether f stands in for a function, and is at the call of it.
func (f *frame) callsTarget() bool {
	call, ok := f.current.(*ssa.Call)
	return ok && f.wrapping != nil && call.Call.StaticCallee() == f.wrapping.directive.target
}

// forbid demands that the current point is unreachable.
func (x *executor) forbid(rule string) {
	x.inMode(false, func() { x.prove(rule, term.False) })
}

// entries are the methods that package proof calls for a host.
var entries = []string{"New", "Empty", "Recover", "Step", "Add", "Check", "Express"}

// checkCall keeps production code out of specifications. A claim that called it
// would change with the code, and so be true of its bugs.
func (x *executor) checkCall(f *function) {
	if !x.report.closed || x.standalone {
		return
	}
	switch caller, callee := x.actor(), f.role(); {
	case caller == author && callee == production,
		caller == induction && callee == production && !x.isEntry(f):
		x.forbid("a proof does not call the code under proof, such as " + f.name)
	case caller == author && strings.HasPrefix(f.path, vocabularyPath+".Kind.") && f.Parent() == nil:
		x.forbid("a proof does not call the theorems of a Kind")
	}
}

func (x *executor) isEntry(f *function) bool {
	return x.confinement != nil && slices.Contains(entries, f.Name())
}

// checkAssumption lets only the state before a transition be constrained. Anything
// later could exclude what the code does.
func (x *executor) checkAssumption() {
	if x.report.closed && (x.permitted&assumptions == 0 || x.citing != nil) {
		x.forbid("Assume is only in Begins, Configured, Assumes and Expects, or before the call in a step of a state machine")
	}
}

// checkHypothesis leaves Given to package proof, and to lemmas, whose callers prove
// what they are given.
func (x *executor) checkHypothesis() {
	inLemma := false
	for f := x.frame; f != nil; f = f.caller {
		inLemma = inLemma || f.fn.lemma
	}
	if x.report.closed && x.actor() != induction && !inLemma {
		x.forbid("Given is only in lemmas")
	}
}

// checkAnyStep leaves AnyStep, whose guards are assumed, to package proof.
func (x *executor) checkAnyStep() {
	if x.report.closed && (x.actor() != induction || x.guarantee != nil) {
		x.forbid("only the theorems of a Kind take any step of the rules")
	}
}

// checkRule proves that the other theorems cover a step of the rules. A lemma is
// checked where it is cited.
func (x *executor) checkRule(step value) {
	switch {
	case x.kind == nil:
	case x.guarantee == nil:
		x.forbid("Rule is only in Stepped, Synced, Crash and Release")
	default:
		citing, apart := x.citing, x.apart
		defer func() { x.citing, x.apart = citing, apart }()
		x.citing, x.apart = nil, true
		x.inMode(false, func() { x.guarantee(step) })
	}
}

// noteAllocation remembers the objects that a proof makes for itself.
func (x *executor) noteAllocation(object *term.Term) {
	if x.ghost == nil {
		x.ghost = map[*term.Term]bool{}
	}
	x.ghost[object] = x.report.closed && x.frame != nil && x.actor() == author
}

// checkWrite demands that whoever writes to an area may do so.
func (x *executor) checkWrite(a area) {
	if !x.report.closed || isPrivate(a.ref) {
		return
	}
	switch x.actor() {
	case author:
		if x.permitted&ghostWrites == 0 || !x.isGhostField(a.leaf) {
			x.demand("a proof writes only ghost state, and not "+a.leaf.label(), term.Or(a.isEmpty(), x.isGhost(a.ref)))
		}
	case production:
		x.checkConfined(a)
	case standard, induction:
	}
}

func (a area) isEmpty() *term.Term { return term.Or(term.Not(a.when), term.Le(a.to, a.from)) }

// label returns the name of a place without its number.
func (p *place) label() string {
	name, rest, _ := strings.Cut(p.name, "@")
	return name + strings.TrimLeft(rest, "0123456789")
}

func (x *executor) isGhost(ref *term.Term) *term.Term {
	if ref.Op == term.OpIte {
		return term.Ite(ref.Args[0], x.isGhost(ref.Args[1]), x.isGhost(ref.Args[2]))
	}
	return term.Bool(x.ghost[ref] || isPrivate(ref))
}

// isGhostField reports whether a leaf is in a member, and not in its proof.Node.
func (x *executor) isGhostField(leaf *place) bool {
	if x.kind == nil { // a step of a state machine
		return slices.Contains(x.referent(x.program.machine.ghost).leaves, leaf)
	}
	member := x.root(x.kind.member)
	return slices.Contains(member.leaves, leaf) && !slices.Contains(member.parts[0].leaves, leaf)
}

func permit(x *executor, c invocation) value {
	defer func(before permission) { x.permitted = before }(x.permitted)
	x.permitted = permission(c.number(0).Num.Int64())
	x.test(c, 1)
	return tuple{}
}

func obeying(x *executor, c invocation) value {
	defer func() { x.guarantee = nil }()
	x.guarantee = func(step value) { x.test(c, 0, step) }
	x.test(c, 1)
	return tuple{}
}

func carry(x *executor, c invocation) value {
	then := x.moment(c)
	x.quantify(0, func([]*term.Term) {
		x.travel(then)
		x.hypothesis(func() { x.test(c, 1) })
	})
	x.quantify(0, func([]*term.Term) {
		x.rules = then.rules
		x.test(c, 1)
	})
	return tuple{}
}
