package smt_test

import (
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
	"github.com/tenet-go/tenet/tla"
	"github.com/tenet-go/tenet/tla/smt"
)

// head declares what the modules of these tests speak of.
const head = `---- MODULE M ----
EXTENDS Integers
CONSTANTS People, Teams, Last
VARIABLES age, friends, team, n
vars == <<age, friends, team, n>>
TypeOK ==
    /\ age \in [People -> 0..Last]
    /\ friends \in [People -> SUBSET People]
    /\ team \in Teams
    /\ n \in 0..Last
`

// operators has each operator and notation that is translated. Each definition
// is true in some states and false in others.
const operators = head + `
Old(p) == age[p] >= Last
Count == /\ n > 0 /\ n <= Last
         /\ ~(n = 1 - 1) /\ n # 0 + 0 /\ (0 < 1) /\ ~(1 <= 0)
Order == \E p, q \in People : age[p] <= age[q] - 1 /\ age[q] > age[p] /\ ~(age[q] + 1 <= age[p])
Sets == \E p \in team : friends[p] \cap team # {} /\ p \notin friends[p] \ team
Equality == \E p, q \in People : p # q /\ friends[p] = {q} /\ friends[q] = friends[p] \cup {p, q}
Filter == {p \in People : Old(p)} \subseteq team \/ People = {}
Rule == age = [p \in People |-> n]
Equivalent == Rule <=> (\A p \in People : age[p] = 0)
Domains == [p \in team |-> 0] = [p \in People |-> 0] /\ (IF n = 0 THEN [p \in People |-> n] ELSE age) = age
Updated == \E p \in People : [age EXCEPT ![p] = 0] = age
Condition == IF n = 0 THEN team = {} ELSE \E p \in team : (IF Old(p) THEN n ELSE age[p]) = n
Local == LET old == {p \in People : Old(p)}
             Has(s) == \E p \in s : p \in team
         IN Has(old) => FALSE \/ n = 0
Next ==
    \/ \E p \in People : n' = age[p] /\ age' = [age EXCEPT ![p] = n] /\ UNCHANGED <<friends, team>>
    \/ /\ \E p \in People : friends' = [friends EXCEPT ![p] = @ \cup {p}, ![p] = @ \ team]
       /\ UNCHANGED <<n, <<team, age>>>>
    \/ /\ team # {}
       /\ LET youngest == CHOOSE p \in team : \A q \in team : age[p] <= age[q] IN n' = age[youngest]
       /\ \A p, q \in People : age[p] = age[q] => p = q
       /\ UNCHANGED <<age, friends, team>>
    \/ UNCHANGED vars
====`

func types() map[string]*smt.Type {
	person, number := smt.Sort("Person"), smt.Numbers("Number")
	team := smt.Sets("Team", person)
	return map[string]*smt.Type{
		"People": smt.Set(person), "Teams": smt.Set(team), "Last": number,
		"age": smt.Function(person, number), "friends": smt.Function(person, smt.Set(person)), "team": team, "n": number,
	}
}

// induction is about a module M whose invariant is TypeOK.
func induction(t *testing.T, module string) *smt.Induction {
	t.Helper()
	spec, err := tla.LoadModule(fstest.MapFS{"M.tla": {Data: []byte(module)}}, "M.tla")
	require.NoError(t, err)
	return &smt.Induction{Spec: spec, Types: types(), Init: "TypeOK", Invariant: []string{"TypeOK"}}
}

// TestOperators checks that each operator means in the theory what it means in
// TLA+.
func TestOperators(t *testing.T) {
	sample.Deep(t)
	in := induction(t, operators)
	in.Possible = []string{"Count", "Order", "Sets", "Equality", "Filter", "Rule", "Domains", "Equivalent", "Updated", "Condition", "Local"}
	th, err := in.Theory()
	require.NoError(t, err)
	m, err := tla.Load(fstest.MapFS{
		"M.tla":  {Data: []byte(operators)},
		"MC.tla": {Data: []byte("---- MODULE MC ----\nEXTENDS M\nAll == SUBSET People\n====")},
		"MC.cfg": {Data: []byte("CONSTANTS\nPeople = {1, 2}\nTeams <- All\nLast = 1\nINIT TypeOK\nNEXT Next\n")},
	}, "MC.cfg")
	require.NoError(t, err)
	c, err := th.Compare(m)
	require.NoError(t, err)
	require.Equal(t, 512, c.States)
	for _, name := range in.Possible {
		require.Positive(t, c.True[name], name)
		require.Less(t, c.True[name], c.States, name)
	}
	for _, action := range []string{"Next!1", "Next!2", "Next!3", "Next!4"} {
		require.Positive(t, c.True[action], action)
	}
}

// TestRefusals checks that what has no translation is an error that says where.
func TestRefusals(t *testing.T) {
	for _, c := range []struct{ formula, want string }{
		{`\E p \in People : age[p] = age[n]`, `found an element of Number, expected one of Person`},
		{`n \in People`, `found an element of`},
		{`1 \in People`, `found an element of Int, expected one of Person`},
		{`team = n`, `found a number or an element, expected a set`},
		{`team < n`, `found a set, expected a number`},
		{`age < age`, `found a function, expected a number`},
		{`n`, `expected a formula`},
		{`~n`, `expected a formula`},
		{`n[1] = 2`, `expected a function`},
		{`\A x : x = n`, `x is bound without a set`},
		{`\E f \in [People -> People] : TRUE`, `f would be any of [Person -> Person]`},
		{`DOMAIN age = People`, `DOMAIN has no translation`},
		{`n = 1.5`, `found the number 1.5, expected an integer`},
		{`n = 99999999999999999999`, `expected an integer`},
		{`[age EXCEPT !.a = 1] = age`, `found an element of {"a"}, expected one of Person`},
		{`[p, q \in People |-> n] = age`, `found an element of (Person \X Person), expected one of Person`},
		{`F0!1`, `F0!1 has no translation`},
		{`<<n, n>> = n`, `expected a tuple`},
		{`[a |-> n].b = n`, `[a : Number] has no field b`},
		{`n = "a"`, `found an element of Number, expected one of {"a"}`},
		{`\E <<p, q>> \in People : p = q`, `expected a tuple`},
		{`(IF n = 0 THEN [a |-> n] ELSE [b |-> n]).c = n`, `has no field c`},
		{`ENABLED Next0`, `ENABLED has no translation`},
	} {
		t.Run(c.formula, func(t *testing.T) {
			in := induction(t, head+"Next0 == n = 0\nF0 == n = 0 /\\ n = 0\nF == "+c.formula+"\nNext == UNCHANGED vars\n====")
			in.Possible = []string{"F"}
			_, err := in.Theory()
			require.ErrorContains(t, err, c.want)
			require.ErrorContains(t, err, "M.tla:13:")
		})
	}
}

// TestWrongInductions checks errors about the whole.
func TestWrongInductions(t *testing.T) {
	for _, c := range []struct {
		name, next string
		change     func(in *smt.Induction)
		want       string
	}{
		{"no type", "UNCHANGED vars", func(in *smt.Induction) { delete(in.Types, "age") }, "no type is given for age"},
		{"no definition", "UNCHANGED vars", func(in *smt.Induction) { in.Implies = []string{"Missing"} }, "module M has no definition Missing without parameters"},
		{"a definition with parameters", "UNCHANGED vars", func(in *smt.Induction) { in.Invariant = []string{"Same"} }, "module M has no definition Same without parameters"},
		{"sets of sets", "UNCHANGED vars", func(in *smt.Induction) { in.Types["Teams"] = smt.Set(smt.Set(smt.Sort("Person"))) }, "SUBSET SUBSET Person is not a type of first order"},
		{"two types of one name", "UNCHANGED vars", func(in *smt.Induction) { in.Types["n"] = smt.Numbers("Number") }, "two types have the name Number"},
	} {
		t.Run(c.name, func(t *testing.T) {
			in := induction(t, head+"Same(x) == x = n\nNext == "+c.next+"\n====")
			c.change(in)
			_, err := in.Theory()
			require.ErrorContains(t, err, c.want)
		})
	}
}
