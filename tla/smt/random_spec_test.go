//go:build extended

package smt_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"
)

// randomSpec is a whole specification with its model.
type randomSpec struct {
	variables                          []name
	assumptions, init, actions, lemmas []string
	types                              []string
	properties                         []string // actions that each step satisfies
	theorems                           []theorem
	replaced, replacement              string // a name of definitions, and what the model makes of it
	contradictory                      bool   // the ASSUMEs are false at every size
}

// theorem is a THEOREM, and a PROPERTY that follows from it.
type theorem struct{ text, property string }

// definitions are in each module that uses them. A model may replace the first three.
var definitions = []struct{ name, text, kind string }{
	{"Flag", `Flag == TRUE`, "bool"},
	{"Limit", `Limit == 2`, "num"},
	{"Range", `Range == 0..2`, "nums"},
	{"Other", `Other == CHOOSE v : v \notin S`, ""},
	{"Id", `Id(v) == v`, ""},
	{"Set", `Set(v, e) == v = e`, ""},
	{"Even", "RECURSIVE Even(_)\nEven(v) == IF v <= 0 \\/ v > 9 THEN v = 0 ELSE ~Even(v - 1)", ""},
	{"Max", `Max(ns) == CHOOSE v \in ns : \A u \in ns : u <= v`, ""},
}

// constants have their value in the model first. An ASSUME may give them a type.
var constants = []struct {
	name          string
	values, types []string
}{
	{"S", []string{"{a, b}", "{}", "{a}", "{a, b, c}"}, []string{`S # {}`, `IsFiniteSet(S)`, `Cardinality(S) >= 2`}},
	{"N", []string{"2", "0", "1", "3"}, []string{`N \in Nat`, `N \in Nat \ {0}`, `N \in Int`}},
	{"T", []string{"{a}", "{}", "{b, c, d}"}, []string{`T \subseteq S`, `T \in SUBSET S /\ T # {}`}},
	{"K", []string{"{1, 2}", "{}", "{0, 1, 3}"}, []string{`K \subseteq Nat`, `K \subseteq 0..N`}},
	{"Q", []string{"{{a}, {a, b}}", "{}", "{{}, {a}}", "{{a, b}, {b, c}, {a, c}}"}, []string{`Q \subseteq SUBSET S`}},
	{"None", []string{"None", "a"}, []string{`None \notin S`}},
}

// mentions reports whether a text has one of some words.
func mentions(text string, words ...string) bool {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool { return !unicode.IsLetter(r) }) {
		if slices.Contains(words, word) {
			return true
		}
	}
	return false
}

// module returns the text of the module.
func (s randomSpec) module() string {
	var b strings.Builder
	list := func(name, op, empty string, items []string) {
		var names []string
		for i, text := range items {
			names = append(names, fmt.Sprint(name, i))
			fmt.Fprintf(&b, "%s == %s\n", names[i], text)
		}
		if names == nil {
			names = []string{empty}
		}
		fmt.Fprintf(&b, "%s == %s\n", name, strings.Join(names, op))
	}
	var variables []string
	for _, v := range s.variables {
		variables = append(variables, v.text)
	}
	fmt.Fprintf(&b, "VARIABLES %s\nvars == <<%[1]s>>\n", strings.Join(variables, ", "))
	for _, text := range s.assumptions {
		fmt.Fprintf(&b, "ASSUME %s\n", text)
	}
	list("Type", ` /\ `, "TRUE", s.types)
	list("Lemma", ` /\ `, "TRUE", s.lemmas)
	list("Init", ` /\ `, "TRUE", s.init)
	list("Next", ` \/ `, "UNCHANGED vars", s.actions)
	list("Step", ` /\ `, "TRUE", s.properties)
	b.WriteString("Spec == Init /\\ [][Next]_vars\nSteps == [][Step]_vars\n")
	for i, t := range s.theorems {
		fmt.Fprintf(&b, "THEOREM Theorem%d == %s\nClaim%[1]d == %[3]s\n", i, t.text, t.property)
	}
	if s.replaced != "" {
		fmt.Fprintf(&b, "Replacement == %s\n", s.replacement)
	}
	body := b.String()
	for _, d := range slices.Backward(definitions) {
		if mentions(body, d.name) || d.name == s.replaced {
			body = d.text + "\n" + body
		}
	}
	extends := "Integers, Sequences, FiniteSets"
	if mentions(body, "Assert", "PrintT") {
		extends += ", TLC"
	}
	return "---- MODULE M ----\nEXTENDS " + extends + "\nCONSTANTS S, N, T, K, Q, None\n" + body + "===="
}

// config returns a configuration with these values of the constants.
func (s randomSpec) config(values string, replace bool) string {
	text := "SPECIFICATION Spec CHECK_DEADLOCK FALSE INVARIANTS Type Lemma CONSTANTS Other = Other " + values
	if replace && s.replaced != "" {
		text += " " + s.replaced + " <- Replacement"
	}
	if s.properties != nil {
		text += " PROPERTY Steps"
	}
	return text
}

// sizes returns all combinations of values for the constants that a module uses.
// The first is that of the model.
func sizes(module string) []string {
	_, body, _ := strings.Cut(module, "None\n")
	all := []string{""}
	for _, c := range constants {
		values := c.values
		if !mentions(body, c.name) {
			values = values[:1]
		}
		var longer []string
		for _, begun := range all {
			for _, v := range values {
				longer = append(longer, begun+" "+c.name+" = "+v)
			}
		}
		all = longer
	}
	return all
}

// spec returns a random specification. Like an author, it adds one part at a time,
// and mostly keeps only those with which the model passes.
func (w *writer) spec(passes func(randomSpec) bool) (s randomSpec) {
	add := func(change func(s *randomSpec)) bool {
		for range 4 {
			next := s
			if change(&next); w.IntN(40) == 0 || passes(next) {
				s = next
				return true
			}
		}
		return false
	}
	for _, text := range []string{"x", "y", "z"}[:oneOf(w, 1, 1, 1, 2, 2, 3)] {
		for added := false; !added; {
			added = add(func(s *randomSpec) { w.variable(s, text) })
		}
	}
	for _, change := range []struct {
		times int
		apply func(*randomSpec)
	}{
		{1 + w.IntN(2), func(s *randomSpec) { s.actions = with(s.actions, w.action(s.variables)) }},
		{w.IntN(3), func(s *randomSpec) { s.lemmas = with(s.lemmas, w.formula(s.variables)) }},
		{oneOf(w, 0, 0, 0, 0, 1), w.property},
		{oneOf(w, 0, 0, 0, 1), func(s *randomSpec) { s.assumptions = with(s.assumptions, w.formula(nil)) }},
		{oneOf(w, 0, 0, 0, 1, 2), w.theorem},
	} {
		for range change.times {
			add(change.apply)
		}
	}
	w.declarations(&s)
	return s
}

// with appends to a list that earlier versions of the specification share.
func with[T any](list []T, x T) []T { return append(slices.Clip(list), x) }

// variable adds a variable. Without a type invariant, Init gives it its type.
func (w *writer) variable(s *randomSpec, text string) {
	kinds := slices.DeleteFunc(slices.Sorted(maps.Keys(grammar)), func(k string) bool { return grammar[k].sets == nil })
	v := name{text, oneOf(w, append(kinds, "num", "num", "set", "fun", "seq", "tally")...)}
	s.init = with(s.init, w.assignment(v, false, s.variables))
	if s.variables = with(s.variables, v); w.IntN(12) > 0 {
		s.types = with(s.types, v.text+` \in `+oneOf(w, grammar[v.kind].sets...))
	}
}

func (w *writer) property(s *randomSpec) {
	scope := s.variables
	for _, v := range s.variables {
		scope = with(scope, name{v.text + "'", v.kind})
	}
	s.properties = with(s.properties, w.formula(scope))
}

// theorem adds a THEOREM about lemmas or about any formulas.
func (w *writer) theorem(s *randomSpec) {
	formula := func() string {
		if len(s.lemmas) > 0 && w.IntN(4) > 0 {
			return fmt.Sprint("Lemma", w.IntN(len(s.lemmas)))
		}
		return oneOf(w, "Type", "Lemma", w.formula(s.variables))
	}
	a, b := formula(), formula()
	s.theorems = with(s.theorems, oneOf(w,
		theorem{"Spec => []" + b, "[]" + b},
		theorem{"Init => " + b, b},
		theorem{a + " => " + b, "[](" + a + " => " + b + ")"},
		theorem{a + ` /\ Next => ` + b + "'", "[][" + a + " => " + b + "']_vars"},
	))
}

// declarations adds ASSUMEs about the constants that the specification uses, and
// seldom a contradiction or a replacement.
func (w *writer) declarations(s *randomSpec) {
	_, body, _ := strings.Cut(s.module(), "None\n")
	for _, c := range constants {
		if mentions(body, c.name) && w.IntN(3) > 0 {
			s.assumptions = with(s.assumptions, oneOf(w, c.types...))
		}
	}
	if s.contradictory = w.IntN(40) == 0; s.contradictory {
		f := w.expr("bool", 1, nil)
		s.assumptions = with(with(s.assumptions, f), "~"+f)
	}
	if d := definitions[w.IntN(3)]; mentions(body, d.name) {
		for s.replaced = d.name; s.replacement == "" || mentions(s.replacement, d.name); {
			s.replacement = w.expr(d.kind, w.IntN(2), nil)
		}
	}
}

// behavior returns a random specification that has only types, Init and actions.
// It mostly keeps only the parts with which the model takes steps.
func (w *writer) behavior(takesSteps func(randomSpec) bool) (s randomSpec) {
	add := func(change func(s *randomSpec)) {
		next := s
		for range 8 {
			next = s
			change(&next)
			if takesSteps(next) {
				break
			}
		}
		s = next
	}
	for _, text := range []string{"x", "y"}[:oneOf(w, 1, 1, 2)] {
		add(func(s *randomSpec) { w.variable(s, text) })
	}
	add(func(s *randomSpec) { s.actions = []string{w.action(s.variables)} })
	if w.IntN(8) == 0 {
		add(w.hiddenVariable)
	}
	w.declarations(&s)
	return s
}

// hiddenVariable adds a variable without a translation. The only action may assign it
// in a formula that becomes an unknown, and then compares it.
func (w *writer) hiddenVariable(s *randomSpec) {
	comparison := oneOf(w, `~(h' = $num)`, `~(UNCHANGED h)`, `(h' = $num) => $bool`, `IF h' = $num THEN $bool ELSE $bool`)
	step := w.fill(`(IF $bool THEN Even($num) ELSE h' = $num) /\ (`+comparison+`) /\ h' \in 0..3`, "", 0, s.variables)
	s.actions = []string{step + ` /\ ` + s.actions[0]}
	s.init = with(s.init, `h = Len(SelectSeq(<<1>>, Even))`)
	s.variables = with(s.variables, name{"h", "num"})
}
