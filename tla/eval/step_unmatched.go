package eval

import (
	"fmt"

	"github.com/tenet-go/tenet/tla/semantic"
	"github.com/tenet-go/tenet/tla/syntax"
)

// UnmatchedUse returns the position, as "file:line:column", of a use of an
// action in the next-state relation whose steps a [Call] omits, such as one in
// a conjunction. It returns "" if there is none. The analysis is syntactic: the
// use may never be enabled. Uses under ENABLED take no step, and do not count.
func (s *Steps) UnmatchedUse(action string) string {
	p := s.program
	if p.nextExpr == nil {
		return ""
	}
	u := &useSearch{compiler: p.compiler, action: action, local: map[*semantic.Object]bool{}, visited: map[useVisit]bool{}}
	for _, o := range p.compiler.info.LetDefs {
		u.local[o] = true
	}
	u.walk(p.nextExpr, p.nextScope.file, true)
	if action == "Next" && !u.matched { // the name stands for the whole relation
		return ""
	}
	return u.unmatched
}

// useSearch visits the uses of an action. In its methods, direct reports
// whether pruning reaches the expression.
type useSearch struct {
	compiler  *compiler
	action    string
	local     map[*semantic.Object]bool // the definitions of LETs
	visited   map[useVisit]bool
	matched   bool   // some use is direct
	unmatched string // the position of the first that is not
}

type useVisit struct {
	object *semantic.Object
	direct bool
}

func (u *useSearch) walk(n syntax.Node, file string, direct bool) {
	switch e := n.(type) {
	case *syntax.Paren, *syntax.Labeled:
	case *syntax.Junction:
		direct = direct && e.Op == `\/`
	case *syntax.Quantifier:
		direct = direct && e.Op == `\E` && e.Bounds[0].Set != nil
	case *syntax.Let:
		u.walk(e.Body, file, direct)
		return
	case *syntax.Apply:
		u.walkApply(e, file, direct)
		return
	default:
		direct = false
	}
	for _, child := range syntax.Children(n) {
		u.walk(child, file, direct)
	}
}

func (u *useSearch) walkApply(e *syntax.Apply, file string, direct bool) {
	use := u.compiler.info.Uses[e]
	o := use.Object
	if o == nil || o.Kind == semantic.Builtin && o.Name == "ENABLED" {
		return
	}
	for _, arg := range use.Args {
		u.walk(arg, file, direct && o.Kind == semantic.Builtin && o.Name == `\/`)
	}
	if use.Sub != nil {
		u.walk(use.Sub, definingFile(o, file), direct)
		return
	}
	if other := u.compiler.overrides[o]; other != nil {
		o = other
	}
	u.walkObject(o, e, file, direct)
}

func (u *useSearch) walkObject(o *semantic.Object, e *syntax.Apply, file string, direct bool) {
	if o.Kind != semantic.Definition && o.Kind != semantic.Statement {
		return
	}
	direct = direct && !u.local[o] && u.compiler.isEntered(o)
	if o.Name == u.action {
		u.matched = u.matched || direct
		if at := e.Place().Start; !direct && u.unmatched == "" {
			u.unmatched = fmt.Sprintf("%s:%d:%d", file, at.Line, at.Col)
		}
		return
	}
	if u.visited[useVisit{o, direct}] {
		return
	}
	u.visited[useVisit{o, direct}] = true
	if o.Body != nil {
		u.walk(o.Body, definingFile(o, file), direct)
	}
	if inner := o.Inner; inner != nil {
		if other := u.compiler.overrides[inner]; other != nil && u.compiler.heeded(o) {
			inner = other
		}
		u.walkObject(inner, e, file, direct)
		for _, with := range o.Instance.Subst {
			u.walk(with, definingFile(o, file), false)
		}
	}
}

func definingFile(o *semantic.Object, otherwise string) string {
	if o.Module == nil || o.Module.Syntax == nil {
		return otherwise
	}
	return o.Module.Syntax.File
}
