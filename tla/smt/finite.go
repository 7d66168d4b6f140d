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

// Limits of the search for a counterexample.
const (
	maxElements  = 7 // of a sort
	maxPowerset  = 4 // elements of a sort, all of whose subsets an example has
	exampleLimit = 20 * time.Second
)

// example is a finite model of some facts.
type example struct {
	structure
	// tables has the value of each symbol for each list of arguments.
	tables map[string]map[string]datum.Datum
}

// smallest returns a counterexample in which no sort can have fewer elements, or
// nil if the solver finds none with at most so many.
func (o obligation) smallest(ctx context.Context, s *Solver, most int) (best *example, err error) {
	facts, used := withLaws(o.original, (*signature).stringAxioms)
	used.addSorts(signatureOf(o.facts).sorts...)
	for _, name := range slices.Sorted(maps.Keys(o.proof.theory.types)) {
		used.addSorts(o.proof.theory.types[name].sorts()...)
	}
	if used.hasSort(boxes) { // a finite model has too few of them
		return nil, nil
	}
	sizes := map[string]int{}
	find := func() (*example, error) {
		e, err := newInquiry(used, sizes).ask(ctx, s, facts)
		if e == nil || !satisfies(ctx, e.elements, e.partial, o.facts) {
			return nil, err
		}
		return e, nil
	}
	for size := 2; best == nil; size++ {
		if size > most {
			return nil, nil
		}
		for _, t := range used.sorts {
			sizes[t.sort()] = size + len(used.literals(t))/2
		}
		if best, err = find(); err != nil {
			return nil, err
		}
	}
	for _, t := range used.sorts {
		for name := t.sort(); t.kind != enumerations && !isPowerset(t, sizes) && len(best.elements[name]) > 1; {
			sizes[name] = len(best.elements[name]) - 1
			smaller, err := find()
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

// isPowerset reports whether an example has all sets of a sort of sets.
func isPowerset(t *valueType, sizes map[string]int) bool {
	return t.kind == setElements && t.name == "" && sizes[t.of.sort()] <= maxPowerset
}

// inquiry asks a solver for a model with at most so many elements in each sort.
// Each number has an integer, which gives the operators their meaning.
type inquiry struct {
	used                      *signature
	universe                  map[string][]*term // of each sort; two terms may be equal
	declarations, constraints strings.Builder
}

func newInquiry(used *signature, sizes map[string]int) *inquiry {
	q := &inquiry{used: used, universe: map[string][]*term{}}
	for _, t := range used.sorts {
		if isPowerset(t, sizes) {
			q.enumerate(t, 1<<sizes[t.of.sort()])
		} else {
			q.enumerate(t, sizes[t.sort()])
		}
	}
	for _, t := range used.sorts {
		if t.kind == numbers {
			q.constrainNumbers(t)
		} else if t.kind == setElements && used.seen[sortName(t)+"."+hasOp] {
			q.constrainSets(t, isPowerset(t, sizes))
		}
	}
	for _, x := range used.symbols {
		if x.role == builtin && x.name != hasOp {
			q.define(x)
		}
	}
	for _, x := range used.computed {
		if len(free(x)) == 0 {
			q.assert("(= %s %s)", integer(x.symbol.sort, x), x.symbol.inIntegers(integers(x.symbol.args, x.args)))
		}
	}
	return q
}

func (q *inquiry) assert(format string, args ...any) {
	fmt.Fprintf(&q.constraints, "(assert "+format+")\n", args...)
}

func (q *inquiry) enumerate(t *valueType, size int) {
	if t.kind == enumerations {
		q.universe[t.sort()] = termsOf(q.used.literals(t))
		return
	}
	var elems []*symbol
	for i := range size {
		elems = append(elems, &symbol{role: parameter, name: fmt.Sprintf("element.%s.%d", t.sort(), i), sort: t})
		fmt.Fprintf(&q.declarations, "(declare-fun %s () %s)\n", elems[i], sortName(t))
	}
	q.universe[t.sort()] = termsOf(elems)
	q.assert("%s", allAmong(t, elems))
}

// integer returns the integer of a number.
func integer(t *valueType, x *term) *term {
	return (&symbol{role: builtin, name: "int", args: []*valueType{t}}).of(x)
}

func integers(sorts []*valueType, terms []*term) (all []string) {
	for i, x := range terms {
		all = append(all, integer(sorts[i], x).String())
	}
	return all
}

// constrainNumbers gives each number its own integer. Without arithmetic, these
// leave gaps only below a large literal, since no formula sees those in a gap.
func (q *inquiry) constrainNumbers(t *valueType) {
	fmt.Fprintf(&q.declarations, "(declare-fun %s.int (%[1]s) Int)\n", sortName(t))
	all, literals := q.universe[t.sort()], q.used.literals(t)
	low, high := -len(all), 2*len(all)
	for _, l := range literals {
		low, high = min(low, l.number()-len(all)), max(high, l.number()+2*len(all))
		q.assert("(= %s %s)", integer(t, l.of()), numeral(l.number()))
	}
	for _, x := range all {
		a, least, allowed := integer(t, x), "", ""
		q.assert("(<= %s %s %s)", numeral(low), a, numeral(high))
		for _, y := range all {
			b := integer(t, y)
			q.assert("(= (= %s %s) (= %s %s))", x, y, a, b)
			least, allowed = least+fmt.Sprintf(" (<= %s %s)", a, b), allowed+fmt.Sprintf(" (= %s (+ %s 1))", a, b)
		}
		for i := 1; i < len(literals); i++ {
			if n := literals[i].number(); n-literals[i-1].number() > 2 {
				allowed += fmt.Sprintf(" (<= %s %s %s)", numeral(n-len(all)), a, numeral(n))
			}
		}
		if !slices.ContainsFunc(q.used.symbols, (*symbol).isArithmetic) {
			q.assert("(or (and true%s)%s)", least, allowed)
		}
	}
}

func (q *inquiry) constrainSets(t *valueType, powerset bool) {
	q.assert("%s", extensional(t))
	for i, s := range q.universe[t.sort()] {
		listed := func(x value) *term {
			f := no
			for j, member := range q.universe[t.of.sort()] {
				f = or(f, and(truth(i>>j&1 == 1), same(termOf(x, t.of), member)))
			}
			return f
		}
		if powerset {
			q.assert("%s", equal(set{of: t.of, contains: element(t, s).(set).has}, set{of: t.of, contains: listed}))
		}
	}
}

// arguments returns all lists of arguments of a symbol.
func (q *inquiry) arguments(x *symbol) [][]*term {
	var lists [][]*term
	for _, t := range x.args {
		lists = append(lists, q.universe[t.sort()])
	}
	return combinations(lists)
}

// define gives a built-in symbol its meaning. A function of numbers has it only
// where the model has the result.
func (q *inquiry) define(x *symbol) {
	for _, args := range q.arguments(x) {
		switch applied := x.of(args...); {
		case x.name == majorityOp:
			q.assert("(= %s (> (* 2 %s) %s))", applied, q.size(x.args[0], args[0]), q.size(x.args[0], args[1]))
		case x.name == sizeOp:
			q.assert("(= %s %s)", integer(x.sort, applied), q.size(x.args[0], args[0]))
		case x.sort == nil:
			q.assert("(= %s %s)", applied, x.inIntegers(integers(x.args, args)))
		default:
			for _, y := range q.universe[x.sort.sort()] {
				q.assert("(=> (= %s %s) (= %s %s))", integer(x.sort, y), x.inIntegers(integers(x.args, args)), applied, y)
			}
		}
	}
}

// size returns the number of elements of a set, as a term over integers.
func (q *inquiry) size(t *valueType, s *term) string {
	sum, members := "(+ 0", q.universe[t.of.sort()]
	for i, x := range members {
		counts := element(t, s).(set).has(element(t.of, x))
		for _, earlier := range members[:i] {
			counts = and(counts, not(same(x, earlier)))
		}
		sum += " (ite " + counts.String() + " 1 0)"
	}
	return sum + ")"
}

// ask returns a model of the facts, or nil if the solver finds none.
func (q *inquiry) ask(ctx context.Context, s *Solver, facts []definition) (*example, error) {
	asked, entries := []*term{yes}, []*term(nil) // get-value needs a term
	for _, t := range q.used.sorts {
		for _, x := range q.universe[t.sort()] {
			if asked = append(asked, x); t.kind == numbers {
				asked = append(asked, integer(t, x))
			}
		}
	}
	for _, x := range q.used.symbols {
		if x.role == declared || x.role == parameter || x.role == unknown || x.role == literal || x.role == builtin && x.name == hasOp {
			for _, args := range q.arguments(x) {
				entries = append(entries, x.of(args...))
			}
		}
	}
	asked = append(asked, entries...)
	script := "(set-option :produce-models true)\n" + exactLogic + q.used.declarations(false) + q.declarations.String() + assertions(facts) +
		q.constraints.String() + "(check-sat)\n(get-value " + strings.Replace(connect("", asked...).String(), "( ", "(", 1) + ")\n"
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
	return q.read(entries, func(x *term) string { return printed[x.String()] }), nil
}

// read makes TLA+ values of what the solver has printed for each term.
func (q *inquiry) read(entries []*term, printed func(*term) string) *example {
	e := &example{structure{elements: map[string][]datum.Datum{}}, map[string]map[string]datum.Datum{}}
	meant := map[string]datum.Datum{"true": datum.Bool(true), "false": datum.Bool(false)}
	for _, x := range entries {
		if x.is(literal) && x.symbol.sort.kind != numbers {
			meant[printed(x)] = datum.String(x.symbol.name)
			e.add(x.symbol.sort, meant[printed(x)])
		}
	}
	for _, ofSets := range []bool{false, true} { // sets need their elements
		for _, t := range q.used.sorts {
			for _, x := range q.universe[t.sort()] {
				if _, known := meant[printed(x)]; !known && (t.kind == setElements) == ofSets {
					meant[printed(x)] = q.value(t, x, len(e.elements[t.sort()]), printed, meant)
					e.add(t, meant[printed(x)])
				}
			}
		}
	}
	for _, x := range entries {
		var args []datum.Datum
		for _, arg := range x.args {
			args = append(args, meant[printed(arg)])
		}
		d, ok := meant[printed(x)]
		if !ok { // a string that the formulas do not name
			d = datum.String("another string")
		}
		e.table(x.symbol.String())[tableKey(args)] = d
	}
	e.meaning = func(x *symbol) func([]datum.Datum) datum.Datum { return e.completed(x, nil, e.partial(x)) }
	return e
}

// value returns the value of an element, of whose sort so many have values.
func (q *inquiry) value(t *valueType, x *term, earlier int, printed func(*term) string, meant map[string]datum.Datum) datum.Datum {
	switch t.kind {
	case numbers:
		n, _ := strconv.ParseInt(strings.NewReplacer("(", "", ")", "", " ", "").Replace(printed(integer(t, x))), 10, 64)
		return datum.Int(n)
	case setElements:
		d := datum.EmptySet
		for _, y := range q.universe[t.of.sort()] {
			if printed(element(t, x).(set).has(element(t.of, y))) == "true" {
				d = datum.Include(d, meant[printed(y)])
			}
		}
		return d
	}
	return datum.Model(strings.ToLower(strings.ReplaceAll(t.sort(), ".", "_")) + strconv.Itoa(earlier+1))
}

func (e *example) partial(x *symbol) func([]datum.Datum) (datum.Datum, bool) {
	table := e.table(x.String())
	return func(args []datum.Datum) (datum.Datum, bool) {
		d, ok := table[tableKey(args)]
		return d, ok
	}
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
