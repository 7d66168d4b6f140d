package lemmas

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/tla/semantic"
)

// printer writes terms as TLA+, with bound names that the module does not use.
type printer struct {
	root  *semantic.Module
	names map[*variable]string
	taken map[string]bool
}

func newPrinter(root *semantic.Module) *printer {
	return &printer{root, map[*variable]string{}, map[string]bool{}}
}

func number(n int) *term { return newTerm(call, strconv.Itoa(n)) }

// name gives v a fresh name.
func (p *printer) name(v *variable, stem string, numbered bool) string {
	p.names[v] = p.fresh(stem, numbered)
	return p.names[v]
}

// fresh takes the first free name among stem, stem2, stem3 and so on. With
// numbered, the first is stem1.
func (p *printer) fresh(stem string, numbered bool) string {
	for i := 1; ; i++ {
		name := stem + strconv.Itoa(i)
		if i == 1 && !numbered {
			name = stem
		}
		if !p.taken[name] && p.root.Lookup(name) == nil {
			p.taken[name] = true
			return name
		}
	}
}

// bounds names some variables, and returns "n1, n2 \in Node, v \in Value".
func (p *printer) bounds(all []*variable) string {
	var groups []string
	for i, first := range all {
		if slices.ContainsFunc(all[:i], func(v *variable) bool { return v.sort == first.sort }) {
			continue
		}
		same := slices.DeleteFunc(slices.Clone(all), func(v *variable) bool { return v.sort != first.sort })
		var names []string
		for _, v := range same {
			names = append(names, p.name(v, v.sort.letter, len(same) > 1))
		}
		groups = append(groups, strings.Join(names, ", ")+` \in `+p.text(first.sort.set))
	}
	return strings.Join(groups, ", ")
}

// function writes the function from the parameters of an atom to its value.
func (p *printer) function(a *atom) string {
	if len(a.params) == 0 {
		return "<<" + p.text(a.body) + ">>"
	}
	return "[" + p.bounds(a.params) + " |-> " + p.text(a.body) + "]"
}

func (p *printer) list(all []*term) string {
	var texts []string
	for _, x := range all {
		texts = append(texts, p.text(x))
	}
	return strings.Join(texts, ", ")
}

func (p *printer) text(t *term) string {
	switch t.form {
	case bound:
		return p.names[t.v]
	case call:
		if len(t.args) == 0 {
			return t.op
		}
		return t.op + "(" + p.list(t.args) + ")"
	case infix:
		return p.infix(t)
	case prefix:
		return map[string]string{"~": "~", "-.": "-", "SUBSET": "SUBSET ", "UNION": "UNION ", "DOMAIN": "DOMAIN "}[t.op] + p.operand(t.args[0], tightest)
	case index:
		if t.args[1].form == tuple && len(t.args[1].args) > 1 {
			return p.operand(t.args[0], tightest) + "[" + p.list(t.args[1].args) + "]"
		}
		return p.operand(t.args[0], tightest) + "[" + p.text(t.args[1]) + "]"
	case field:
		return p.operand(t.args[0], tightest) + "." + t.op
	case tuple:
		return "<<" + p.list(t.args) + ">>"
	case enumeration:
		return "{" + p.list(t.args) + "}"
	case record:
		var fields []string
		for i, name := range t.fields {
			fields = append(fields, name+" "+t.op+" "+p.text(t.args[i]))
		}
		return "[" + strings.Join(fields, ", ") + "]"
	case arrow:
		return "[" + p.text(t.args[0]) + " -> " + p.text(t.args[1]) + "]"
	case conditional:
		return "IF " + p.text(t.args[0]) + " THEN " + p.text(t.args[1]) + " ELSE " + p.text(t.args[2])
	case quantifier, filter, image, function:
		return p.binder(t)
	}
	return "?"
}

func (t *term) printable() bool {
	return !t.has(func(x *term) bool { return x.form == opaque || x.form == primed || x.form == except })
}

func (p *printer) binder(t *term) string {
	// The names are free again after the binder.
	head, outer := "", maps.Clone(p.taken)
	defer func() { p.taken = outer }()
	for {
		set := p.text(t.args[0])
		name := p.name(t.v, t.v.name, false)
		head += name + ` \in ` + set
		// One quantifier binds several names, unless a set depends on one of them.
		inner := t.args[1]
		if t.form != quantifier || !inner.is(quantifier, t.op) || len(inner.args[0].free()) > 0 {
			break
		}
		head, t = head+", ", inner
	}
	switch body := p.text(t.args[1]); t.form {
	case filter:
		return "{" + head + " : " + body + "}"
	case image:
		return "{" + body + " : " + head + "}"
	case function:
		return "[" + head + " |-> " + body + "]"
	default:
		return t.op + " " + head + " : " + body
	}
}

// Strengths with which operators bind. They are coarser than the precedences of
// TLA+, and operands of equal strength get parentheses.
const (
	loosest = iota
	implication
	junction
	negation
	relation
	operation
	tightest
)

func (t *term) strength() int {
	switch {
	case t.form == quantifier, t.form == conditional:
		return loosest
	case t.is(infix, "=>", "<=>"):
		return implication
	case t.is(infix, `/\`, `\/`):
		return junction
	case t.is(prefix, "~"):
		return negation
	case t.form == infix && (opposites[t.op] != "" || t.op == `\subseteq`):
		return relation
	case t.is(infix, `\cup`, `\cap`, `\`, `\X`, "..", "+", "-", "*", "%", `\div`, `\o`), t.form == prefix:
		return operation
	case t.form == infix:
		return loosest
	}
	return tightest
}

func (p *printer) operand(t *term, least int) string {
	if t.strength() < least {
		return "(" + p.text(t) + ")"
	}
	return p.text(t)
}

func (p *printer) infix(t *term) string {
	least := t.strength() + 1
	if t.strength() == loosest {
		least = tightest
	}
	var texts []string
	for i, x := range t.args {
		if t.op == "=>" && i == 1 && x.form == quantifier {
			least = loosest
		}
		texts = append(texts, p.operand(x, least))
	}
	if t.op == ".." {
		return strings.Join(texts, t.op)
	}
	return strings.Join(texts, " "+t.op+" ")
}
