//go:build extended

package smt_test

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// A template is TLA+ with holes. $num is any expression of the type num, and
// $num+elem one that may also use the template's bound name ?, of the type elem.
// The grammar knows types, but not what is defined: f[x] has any x of the right
// type, so some expressions are ill-defined always, and some only at some sizes.
var hole = regexp.MustCompile(`\$([a-z]+)(?:\+([a-z]+))?`)

// kind is a type of the grammar.
type kind struct {
	// leaves end an expression, besides the names in scope, and nodes continue it.
	leaves, nodes []string
	// sets give a variable this type.
	sets []string
}

// grammar has the kinds by name. Its constants are the sets S and T, the set of
// sets Q, the set of numbers K, the number N, and the element None.
var grammar = map[string]kind{
	"bool": {
		leaves: []string{`$num < $num`, `$num <= $num`, `$num = $num`, `$num # $num`, `$elem \in $set`, `$set # {}`, `TRUE`, `FALSE`, `Flag`},
		nodes: []string{
			`~$bool`, `$bool /\ $bool`, `$bool \/ $bool`, `$bool => $bool`, `$bool <=> $bool`, `$bool \/ ~$bool`,
			`\A ? \in $set : $bool+elem`, `\E ? \in $set : $bool+elem`, `\A ? \in $nums : $bool+num`, `\E ? \in $nums : $bool+num`,
			`\A ? \in Q : $bool+set`, `\E ? \in SUBSET $set : $bool+set`, `\A ? \in $msgs : ?.type = "a" => ?.from \in $set`,
			`\E ? \in $msgs : ?.type = "b" /\ ?.count > $num`, `$num >= $num`, `$num > $num`, `$num = $num`, `$num \in $nums`, `$num \in Nat`,
			`$elem = $elem`, `$elem # $elem`, `$elem \notin $set`, `$str = $str`, `$set \subseteq $set`, `$set = $set`, `$set \in Q`,
			`$nums \subseteq $nums`, `$nums = $nums`, `$fun = $fun`, `$fun # $fun`, `$seq = $seq`, `$seq # $seq`, `$arr = $arr`, `$rec = $rec`,
			`$opt = $opt`, `$opt # None => $opt > $num`, `$opt \in $nums`, `$opt \in $opts`, `$slot = $slot`, `$slot # None`, `$slot \in [from : S]`,
			`\A ? \in $opts : ? = None \/ ? < $num`, `\E ? \in $opts : $bool+opt`, `$letter \in $mail`, `$mail \subseteq $mail`, `$mail = $mail`,
			`\A ? \in $mail : Len(?.log) <= $num`, `\E ? \in $mail : $bool+letter`, `$seq \in {$seq, $seq}`, `Even($num)`, `PrintT($num)`,
			`$str \in $strs`, `$msg \in $msgs`, `$fun \in [S -> $nums]`, `$seq \in Seq($nums)`, `$rec \in [count : $nums, set : SUBSET $set]`,
			`2 * Cardinality($set) > Cardinality(S)`, `Cardinality($set) > Cardinality($set) \div 2`, `Cardinality($set) <= $num`,
			`IsFiniteSet($set)`, `Assert($bool, "no")`, `[? \in $set |-> $bool+elem][$elem]`,
		},
		sets: []string{`BOOLEAN`},
	},
	"num": {
		leaves: []string{`0`, `1`, `2`, `3`, `N`, `N`, `Limit`},
		nodes: []string{
			`$num + 1`, `$num - 1`, `$num + 2`, `$num + $num`, `$num - $num`, `2 * $num`, `-$num`, `$num \div $num`, `$num % $num`, `$num % 2`,
			`$fun[$elem]`, `$fun[$elem]`, `$arr[$num]`, `$seq[$num]`, `Len($seq)`, `Head($seq)`, `$rec.count`, `<<$num, $elem>>[1]`,
			`Cardinality($set)`, `Cardinality($nums)`, `CHOOSE ? \in $nums : $bool+num`, `Max($nums)`,
			`$opt + 1`, `$slot.count`, `Cardinality($set \X {"a"})`, `Len(SelectSeq($seq, Even))`,
		},
		sets: []string{`Int`, `Int`, `Nat`, `0..N`, `0..3`},
	},
	"elem": {
		leaves: []string{`None`, `Other`, `CHOOSE ? \in S : TRUE`},
		nodes:  []string{`CHOOSE ? \in $set : $bool+elem`, `<<$num, $elem>>[2]`, `[? \in $set |-> $elem+elem][$elem]`},
		sets:   []string{`S`, `S \cup {None}`, `S \cup T \cup {None, Other}`},
	},
	"str": {leaves: []string{`"a"`, `"b"`, `"c"`}, nodes: []string{`$msg.type`}, sets: []string{`{"a", "b"}`, `{"a", "b", "c"}`}},
	"set": {
		leaves: []string{`S`, `S`, `S`, `T`, `{}`, `{$elem}`},
		nodes: []string{
			`$set \cup $set`, `$set \cap $set`, `$set \ $set`, `{$elem, $elem}`, `{? \in $set : $bool+elem}`, `{$elem+elem : ? \in $set}`,
			`UNION {$set+elem : ? \in $set}`, `UNION Q`, `DOMAIN $fun`, `$rec.set`, `$sets[$elem]`,
		},
		sets: []string{`SUBSET S`, `SUBSET (S \cup T)`},
	},
	"nums": {
		leaves: []string{`0..N`, `1..N`, `K`, `Range`, `{$num}`, `$num..$num`},
		nodes: []string{
			`$nums \cup $nums`, `$nums \ $nums`, `{$num, $num}`, `$num..$num`, `{? \in $nums : $bool+num}`, `{$num+elem : ? \in $set}`,
			`DOMAIN $seq`, `DOMAIN $arr`,
		},
		sets: []string{`SUBSET Int`, `SUBSET Nat`, `SUBSET (0..N)`},
	},
	"fun": {
		leaves: []string{`[? \in S |-> $num+elem]`},
		nodes: []string{
			`[? \in S |-> $num+elem]`, `[? \in $set |-> $num+elem]`, `[$fun EXCEPT ![$elem] = $num]`, `[$fun EXCEPT ![$elem] = @ + 1]`,
			`[$fun EXCEPT ![$elem] = $num, ![$elem] = @ - 1]`,
		},
		sets: []string{`[S -> Int]`, `[S -> Int]`, `[S -> Nat]`, `[S -> 0..N]`},
	},
	"sets": {
		leaves: []string{`[? \in S |-> $set+elem]`},
		nodes:  []string{`[$sets EXCEPT ![$elem] = @ \cup $set]`, `[$sets EXCEPT ![$elem] = $set]`},
		sets:   []string{`[S -> SUBSET S]`, `[S -> SUBSET (S \cup T)]`},
	},
	"arr": {
		leaves: []string{`[? \in 1..N |-> $num+num]`},
		nodes:  []string{`[$arr EXCEPT ![$num] = $num]`, `[$arr EXCEPT ![$num] = @ + 1]`},
		sets:   []string{`[1..N -> Int]`, `[1..N -> Nat]`},
	},
	// The type of a domain that is written as a difference has strings that the domain lacks.
	"tally": {
		leaves: []string{`[? \in {"a", "b"} |-> $num+str]`},
		nodes: []string{
			`[(IF N > 1 THEN $tally ELSE [? \in {"a", "b", "c", "d"} \ {"c", "d"} |-> $num]) EXCEPT !["c"] = $num, !["d"] = $num + 1]`,
		},
		sets: []string{`[{"a", "b"} -> Int]`, `[{"a", "b"} -> Int]`, `[{"a", "b", "c", "d"} \ {"c", "d"} -> Int]`},
	},
	"seq": {
		leaves: []string{`<<>>`, `<<$num>>`, `<<$num, $num>>`, `Append(<<$num>>, $num)`},
		nodes: []string{
			`Append($seq, $num)`, `Append($seq, $num)`, `Tail($seq)`, `$seq \o $seq`, `SubSeq($seq, $num, $num)`,
			`[$seq EXCEPT ![$num] = $num]`, `[? \in 1..$num |-> $num+num]`, `[? \in $nums |-> $num+num]`, `$seqs[$elem]`, `$letter.log`,
		},
		sets: []string{`Seq(Int)`, `Seq(Nat)`, `Int \X Int`},
	},
	"seqs": {
		leaves: []string{`[? \in S |-> $seq+elem]`},
		nodes:  []string{`[$seqs EXCEPT ![$elem] = $seq]`, `[? \in S |-> $seq+elem]`},
		sets:   []string{`[S -> Seq(Int)]`, `[S -> Int \X Int]`},
	},
	"opt": {
		leaves: []string{`None`, `$num`},
		nodes:  []string{`$table[$elem]`},
		sets:   []string{`Int \cup {None}`, `(0..N) \cup {None}`, `Int \cup S \cup {None}`, `Int`},
	},
	"opts": {
		leaves: []string{`{}`, `{$opt}`},
		nodes:  []string{`$opts \cup $opts`, `$opts \ {$opt}`, `$opts \cap $nums`, `{$opt+elem : ? \in $set}`},
		sets:   []string{`SUBSET (Int \cup {None})`, `SUBSET Int`},
	},
	"table": {
		leaves: []string{`[? \in S |-> $opt+elem]`},
		nodes:  []string{`[$table EXCEPT ![$elem] = $opt]`, `[? \in S |-> $opt+elem]`},
		sets:   []string{`[S -> Int \cup {None}]`, `[S -> Int]`},
	},
	"slot": {
		leaves: []string{`None`, `[from |-> $elem]`, `[count |-> $num, tag |-> $str]`},
		nodes:  []string{`[$slot EXCEPT !.count = $num]`},
		sets:   []string{`[from : S] \cup [count : Int, tag : {"a", "b"}] \cup {None}`, `[from : S \cup {None}] \cup {None}`},
	},
	"letter": {leaves: []string{`[log |-> $seq, tags |-> $strs]`}},
	"mail": {
		leaves: []string{`{}`, `{$letter}`},
		nodes:  []string{`$mail \cup {$letter}`, `$mail \ {$letter}`, `{? \in $mail : $bool+letter}`, `{$letter+elem : ? \in $set}`},
		sets:   []string{`SUBSET [log : Seq(Int), tags : SUBSET {"a", "b", "c"}]`},
	},
	"strs": {
		leaves: []string{`{}`, `{$str}`},
		nodes:  []string{`$strs \cup $strs`, `$strs \ $strs`, `{? \in $strs : $bool+str}`, `{$str+elem : ? \in $set}`},
		sets:   []string{`SUBSET {"a", "b"}`, `SUBSET {"a", "b", "c"}`},
	},
	"rec": {
		leaves: []string{`[count |-> $num, set |-> $set]`},
		nodes:  []string{`[$rec EXCEPT !.count = @ + 1]`, `[$rec EXCEPT !.set = $set]`},
		sets:   []string{`[count : Int, set : SUBSET S]`, `[count : Nat, set : SUBSET (S \cup T)]`},
	},
	"msg": {leaves: []string{`[type |-> "a", from |-> $elem]`, `[type |-> "b", count |-> $num]`}},
	"msgs": {
		leaves: []string{`{}`, `{$msg}`},
		nodes:  []string{`$msgs \cup {$msg}`, `$msgs \ {$msg}`, `{? \in $msgs : ?.type = $str}`},
		sets:   []string{`SUBSET ([type : {"a"}, from : S \cup {None}] \cup [type : {"b"}, count : Int])`},
	},
}

// anyKind are the nodes of every kind, for which $same stands.
var anyKind = []string{
	`IF $bool THEN $same ELSE $same`, `IF $bool THEN $same ELSE $same`, `CASE $bool -> $same [] $bool -> $same`,
	`CASE $bool -> $same [] OTHER -> $same`, `LET ? == $num IN $same+num`, `Id($same)`,
}

// assignments give VAR a value, or fail to. NEW is VAR' in an action.
var assignments = []string{
	`NEW = $same`, `NEW = $same`, `NEW = $same`, `NEW = $same`, `NEW \in {$same, $same}`, `NEW \in {$same, $same} \cap {$same}`,
	`IF $bool THEN NEW = $same ELSE KEEP`, `(NEW = $same) \/ ($bool /\ KEEP)`, `(NEW = $same) \/ $bool`, `$bool => NEW = $same`,
	`CASE $bool -> NEW = $same [] $bool -> KEEP`, `\E ? \in $set : NEW = $same+elem`, `\E ? \in $nums : NEW = $same+num`,
	`(NEW = $same) /\ (NEW = $same)`, `Set(NEW, $same)`, `Id(NEW) = $same`, `KEEP`, `KEEP`, `KEEP`,
	// Each way to write a set of values, and each quantifier.
	`NEW \in {$same+elem : ? \in $set}`, `NEW \in {$same+num : ? \in $nums}`, `NEW \in {$same} \cup {$same}`, `NEW \in {$same, $same} \ {$same}`,
	`NEW \in {? \in {$same, $same} : $bool}`, `NEW \in UNION {{$same+elem} : ? \in $set}`, `NEW \in IF $bool THEN {$same} ELSE {$same}`,
	`\A ? \in $set : NEW = $same+elem`, `\A ? \in $nums : NEW = $same+num`, `\A ? \in BOOLEAN : NEW = $same+bool`,
}

// name is a variable or a bound name.
type name struct{ text, kind string }

// writer writes random TLA+.
type writer struct {
	*rand.Rand
	bound int // names so far
}

func oneOf[T any](w *writer, list ...T) T { return list[w.IntN(len(list))] }

// expr returns an expression of a kind, with about so many levels of nodes.
func (w *writer) expr(of string, depth int, scope []name) string {
	names := slices.DeleteFunc(slices.Clone(scope), func(n name) bool { return n.kind != of })
	switch k := grammar[of]; {
	case depth > 0 && w.IntN(8) == 0:
		return w.fill(oneOf(w, anyKind...), of, depth-1, scope)
	case depth > 0 && w.IntN(4) > 0 && k.nodes != nil:
		return w.fill(oneOf(w, k.nodes...), of, depth-1, scope)
	case len(names) > 0 && w.IntN(4) > 0:
		return oneOf(w, names...).text
	default:
		return w.fill(oneOf(w, k.leaves...), of, 0, scope)
	}
}

// fill fills the holes of a template.
func (w *writer) fill(template, same string, depth int, scope []name) string {
	w.bound++
	bound := fmt.Sprint("b", w.bound)
	template = strings.NewReplacer("?", bound, "$same", "$"+same).Replace(template)
	text := hole.ReplaceAllStringFunc(template, func(h string) string {
		m := hole.FindStringSubmatch(h)
		return w.expr(m[1], depth, append(slices.Clip(scope), name{bound, m[2]}))
	})
	if !strings.ContainsAny(text, " -.") {
		return text
	}
	return "(" + text + ")"
}

// assignment returns a conjunct of Init or, if primed, of an action.
func (w *writer) assignment(v name, primed bool, scope []name) string {
	r := strings.NewReplacer("NEW", v.text, "KEEP", v.text+" = $same")
	if primed {
		r = strings.NewReplacer("NEW", v.text+"'", "KEEP", "UNCHANGED "+v.text)
	}
	return w.fill(r.Replace(oneOf(w, assignments...)), v.kind, w.IntN(2), scope)
}

// formula returns a formula that is often about all elements or numbers.
func (w *writer) formula(scope []name) string {
	return w.fill(oneOf(w, `$bool`, `~$bool`, `$bool \/ $bool`, `\A ? \in S : $bool+elem`, `\A ? \in 1..N : $bool+num`), "", 1+w.IntN(2), scope)
}

// action returns an action that may read the variables that it has assigned, and
// seldom one that it has not.
func (w *writer) action(variables []name) string {
	head, scope := "", slices.Clone(variables)
	if w.IntN(3) > 0 {
		head, scope = `\E n \in S : `, append(scope, name{"n", "elem"})
	}
	if w.IntN(3) == 0 {
		head, scope = head+`\E k \in 0..N : `, append(scope, name{"k", "num"})
	}
	conjuncts := []string{w.expr("bool", w.IntN(2), scope)}
	for _, i := range w.Perm(len(variables)) {
		v := variables[i]
		after := append(slices.Clip(scope), name{v.text + "'", v.kind})
		if w.IntN(20) == 0 {
			scope = after
		}
		conjuncts, scope = append(conjuncts, w.assignment(v, true, scope)), after
	}
	if w.IntN(4) == 0 {
		conjuncts = append(conjuncts, w.expr("bool", 1, scope))
	}
	return head + strings.Join(conjuncts, ` /\ `)
}
