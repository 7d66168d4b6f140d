package smt

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/tla/datum"
)

// Counterexample shows why an obligation fails. Its state satisfies the lemmas,
// but need not be reachable. Values are in TLA+.
type Counterexample struct {
	Constants []Assignment `json:"constants"`
	// Parameters are those of the action, and Witnesses the values of the lemma's
	// bound names for which it is false.
	Parameters []Assignment `json:"parameters,omitempty"`
	Witnesses  []Assignment `json:"witnesses,omitempty"`
	State      []Assignment `json:"state"`
	// Next is the state after the step, if the obligation is about a step.
	Next []Assignment `json:"next,omitempty"`
}

// Assignment is a name with a value.
type Assignment struct {
	Name  string `json:"name"`
	Value string `json:"value"`
}

// Limits of the search for a counterexample.
const (
	maxElements  = 7 // of a sort
	exampleLimit = 20 * time.Second
)

// example is a finite model of some facts.
type example struct {
	structure
	// tables has the value of each symbol for each list of arguments.
	tables map[string]map[string]datum.Datum
}

// smallest returns a model of the obligation in which no sort can have fewer
// elements, or nil if the solver finds none with at most so many.
func (p *proof) smallest(ctx context.Context, s *Solver, o obligation, most int) (best *example, err error) {
	facts, used := withAxioms(o.original)
	for _, name := range slices.Sorted(maps.Keys(p.theory.types)) {
		used.addSorts(p.theory.types[name].sorts()...)
	}
	sizes := map[string]int{}
	for size := 2; best == nil; size++ {
		if size > most {
			return nil, nil
		}
		for _, t := range used.sorts {
			sizes[t.sort()] = size + len(used.literals(t))/2
		}
		if best, err = findExample(ctx, s, facts, used, sizes); err != nil {
			return nil, err
		}
	}
	for _, t := range used.sorts {
		for name := t.sort(); t.kind != enumerations && len(best.elements[name]) > 1; {
			sizes[name] = len(best.elements[name]) - 1
			smaller, err := findExample(ctx, s, facts, used, sizes)
			if err != nil {
				return nil, err
			}
			if smaller == nil {
				sizes[name]++
				break
			}
			best = smaller
		}
	}
	return best, nil
}

// findExample asks for a model with at most so many elements in each sort, and
// with real integers for numbers.
func findExample(ctx context.Context, s *Solver, facts []definition, used *signature, sizes map[string]int) (*example, error) {
	universe := map[string][]*term{}
	var declarations, constraints strings.Builder
	var asked []*term
	integer := func(t *valueType, x *term) *term {
		return (&symbol{role: builtin, name: "int", args: []*valueType{t}}).of(x)
	}
	for _, t := range used.sorts {
		var elems []*symbol
		if t.kind == enumerations {
			elems = used.literals(t)
		}
		for i := 0; i < sizes[t.sort()] && t.kind != enumerations; i++ {
			elems = append(elems, &symbol{role: parameter, name: fmt.Sprintf("element.%s.%d", t.sort(), i), sort: t})
			fmt.Fprintf(&declarations, "(declare-fun %s () %s)\n", elems[i], sortName(t))
		}
		for _, e := range elems {
			universe[t.sort()] = append(universe[t.sort()], e.of())
		}
		if t.kind != enumerations {
			fmt.Fprintf(&constraints, "(assert %s)\n", allAmong(t, elems))
		}
		asked = append(asked, universe[t.sort()]...)
		switch uses := func(op string) bool { return used.seen[sortName(t)+"."+op] }; {
		case t.kind == setElements && uses(hasOp):
			sameSet := func(x value) *term {
				return all(t, func(y value) *term { return implies(equal(set{of: t.of, has: x.(set).has}, y), equal(x, y)) })
			}
			fmt.Fprintf(&constraints, "(assert %s)\n", all(t, sameSet))
		case t.kind == numbers:
			fmt.Fprintf(&declarations, "(declare-fun %s.int (%[1]s) Int)\n", sortName(t))
			low, high := -len(elems), 2*len(elems)
			for _, l := range used.literals(t) {
				low, high = min(low, l.number()-len(elems)), max(high, l.number()+2*len(elems))
				fmt.Fprintf(&constraints, "(assert (= %s %s))\n", integer(t, l.of()), numeral(l.number()))
			}
			for _, x := range universe[t.sort()] {
				a := integer(t, x)
				asked = append(asked, a)
				fmt.Fprintf(&constraints, "(assert (<= %s %s %s))\n", numeral(low), a, numeral(high))
				for _, y := range universe[t.sort()] {
					b := integer(t, y)
					fmt.Fprintf(&constraints, "(assert (= (= %s %s) (= %s %s)))\n", x, y, a, b)
					if uses(atMostOp) {
						fmt.Fprintf(&constraints, "(assert (= %s (<= %s %s)))\n", relate(atMostOp, t, x, y), a, b)
					}
					if uses(followsOp) {
						fmt.Fprintf(&constraints, "(assert (= %s (= (+ %s 1) %s)))\n", relate(followsOp, t, x, y), a, b)
					}
				}
			}
		}
	}
	var entries []*term
	for _, x := range used.symbols {
		if x.role == declared || x.role == parameter || x.name == hasOp {
			var lists [][]*term
			for _, t := range x.args {
				lists = append(lists, universe[t.sort()])
			}
			for _, args := range combinations(lists) {
				entries = append(entries, x.of(args...))
			}
		}
	}
	asked = append(append(asked, entries...), yes) // get-value needs a term
	script := "(set-option :produce-models true)\n(set-logic UFLIA)\n" + used.declarations() + declarations.String() + assertions(facts) +
		constraints.String() + "(check-sat)\n(get-value " + strings.Replace(connect("", asked...).String(), "( ", "(", 1) + ")\n"
	answer, out, err := s.decide(ctx, script, attempt{limit: exampleLimit, finite: true})
	if err != nil || answer != Sat {
		return nil, err
	}
	values := valuesIn(out)
	if len(values) != len(asked) {
		return nil, fmt.Errorf("%s printed %d values of its model, expected %d", s, len(values), len(asked))
	}
	printed := map[string]string{}
	for i, x := range asked {
		printed[x.String()] = values[i]
	}
	return readExample(used, universe, entries, func(x *term) string { return printed[x.String()] }, integer), nil
}

// readExample makes TLA+ values of what the solver has printed for each term.
func readExample(used *signature, universe map[string][]*term, entries []*term, printed func(*term) string, integer func(*valueType, *term) *term) *example {
	e := &example{structure{elements: map[string][]datum.Datum{}}, map[string]map[string]datum.Datum{}}
	meant := map[string]datum.Datum{"true": datum.Bool(true), "false": datum.Bool(false)}
	for _, ofSets := range []bool{false, true} { // sets need their elements
		for _, t := range used.sorts {
			for _, x := range universe[t.sort()] {
				if _, known := meant[printed(x)]; known || (t.kind == setElements) != ofSets {
					continue
				}
				d := datum.Model(strings.ToLower(t.sort()) + strconv.Itoa(len(e.elements[t.sort()])+1))
				switch t.kind {
				case numbers:
					n, _ := strconv.ParseInt(strings.NewReplacer("(", "", ")", "", " ", "").Replace(printed(integer(t, x))), 10, 64)
					d = datum.Int(n)
				case enumerations:
					d = datum.String(x.symbol.name)
				case setElements:
					d = datum.EmptySet
					for _, y := range universe[t.of.sort()] {
						if printed(element(t, x).(set).has(element(t.of, y))) == "true" {
							d = datum.Include(d, meant[printed(y)])
						}
					}
				}
				meant[printed(x)] = d
				e.add(t, d)
			}
		}
	}
	for _, x := range entries {
		var args []datum.Datum
		for _, arg := range x.args {
			args = append(args, meant[printed(arg)])
		}
		if d, ok := meant[printed(x)]; ok {
			e.table(x.symbol.String())[tableKey(args)] = d
		}
	}
	e.meaning = func(x *symbol) func([]datum.Datum) datum.Datum {
		table := e.table(x.String())
		return func(args []datum.Datum) datum.Datum {
			if d, ok := table[tableKey(args)]; ok {
				return d
			}
			return e.any(x.sort)
		}
	}
	return e
}

func (e *example) table(name string) map[string]datum.Datum {
	if e.tables[name] == nil {
		e.tables[name] = map[string]datum.Datum{}
	}
	return e.tables[name]
}

func tableKey(args []datum.Datum) string {
	var b []byte
	for _, arg := range args {
		b = datum.AppendTo(b, arg)
	}
	return string(b)
}

func numeral(n int) string {
	if n < 0 {
		return fmt.Sprintf("(- %d)", -n)
	}
	return strconv.Itoa(n)
}

// valuesIn returns the values in the response to get-value: ((term value) ...).
func valuesIn(out string) (values []string) {
	var item []string
	depth := 0
	for _, token := range strings.Fields(strings.NewReplacer("(", " ( ", ")", " ) ").Replace(out)) {
		if depth == 2 && token == ")" {
			values = append(values, strings.Join(item, " "))
		} else if depth == 2 {
			item = nil
		}
		if item = append(item, token); token == "(" {
			depth++
		} else if token == ")" {
			depth--
		}
	}
	return values
}

// thin removes elements from the sets of the state while the facts stay true.
func (e *example) thin(ctx context.Context, facts []definition) {
	used := signatureOf(facts)
	var all []code
	for _, d := range slices.Backward(facts) { // the goal and the step fail most often
		all = append(all, e.compile(d.formula, nil))
	}
	for removed := true; removed; {
		removed = false
		for _, x := range used.symbols {
			if x.role != declared || x.sort != nil || !x.place.variable || x.place.primed {
				continue
			}
			now, next := e.table(x.String()), e.table(x.String()+nextState)
			for _, k := range slices.Sorted(maps.Keys(now)) {
				before, after := now[k], next[k]
				if !before.Bool() || ctx.Err() != nil {
					continue
				}
				now[k], next[k] = datum.Bool(false), datum.Bool(false)
				if slices.ContainsFunc(all, func(holds code) bool { return !holds().Bool() }) {
					now[k], next[k] = before, after
				} else {
					removed = true
				}
			}
		}
	}
}

// read returns the TLA+ value of x, in which the names around have the values
// that the structure has bound.
func (e *example) read(x value, t *valueType, around []*symbol) datum.Datum {
	each := func(of *valueType, has func(value) *term, visit func(x value, around []*symbol)) {
		for _, i := range instances("x", of) {
			inner := slices.Concat(around, i.bound)
			within := e.compile(has(i.value), inner)
			body := func() datum.Datum {
				if within().Bool() {
					visit(i.value, inner)
				}
				return datum.Bool(true)
			}
			for j, b := range slices.Backward(i.bound) {
				body = e.each(b.sort.sort(), len(around)+j, false, body)
			}
			body()
		}
	}
	var keys, values []datum.Datum
	switch x := x.(type) {
	case *term:
		return e.compile(x, around)()
	case scalar:
		return e.compile(x.term, around)()
	case set:
		each(x.of, x.has, func(y value, around []*symbol) { values = append(values, e.read(y, typeOf(y), around)) })
		return datum.Set(values)
	case function:
		each(t.from, function{in: t.in}.defined, func(y value, around []*symbol) {
			keys, values = append(keys, e.read(y, typeOf(y), around)), append(values, e.read(x.at(y), t.to, around))
		})
		return datum.Pairs(keys, values)
	}
	r := x.(record)
	for i, field := range r.fields {
		values = append(values, e.read(field, t.parts[i], around))
	}
	return recordDatum(r.labels, values)
}

// counterexample returns a smallest counterexample, or nil if the solver finds none.
func (p *proof) counterexample(ctx context.Context, s *Solver, o obligation, most int) (*Counterexample, error) {
	e, err := p.smallest(ctx, s, o, most)
	if e == nil {
		return nil, err
	}
	e.thin(ctx, o.original)
	read := func(at place) Assignment {
		t := p.theory.types[at.root]
		return Assignment{at.root, e.read(at.value(t), t, nil).String()}
	}
	bound := func(names []*symbol) (all []Assignment) {
		for _, s := range names {
			all = append(all, Assignment{s.name[strings.LastIndex(s.name, ".")+1:], e.compile(s.of(), nil)().String()})
		}
		return all
	}
	c := &Counterexample{Parameters: bound(o.parameters), Witnesses: bound(o.witnesses)}
	for _, constant := range p.root.Constants {
		c.Constants = append(c.Constants, read(place{root: constant.Name}))
	}
	for _, name := range p.theory.variables {
		if c.State = append(c.State, read(place{root: name})); o.step {
			c.Next = append(c.Next, read(place{root: name, primed: true}))
		}
	}
	return c, nil
}
