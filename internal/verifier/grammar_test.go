package main

import "slices"

// This file is the grammar of the random programs. In a template, # and a
// capital letter stand for a random part from the table parts, and @ for a
// suffix that makes the names of its declarations unique. # and a digit repeat
// one of the template's choices. A line that begins with "//outside:" is code
// that only the compiled run has, like that of a package outside the proof.

// template is one way to write a part of a program.
type template struct {
	text         string
	declarations string
	// choices are expanded once, and referred to as #1, #2 and so on.
	choices []string
	// loose is set if the verifier may refuse the text or leave its result open.
	loose bool
}

func exact(texts ...string) (all []template) {
	for _, text := range texts {
		all = append(all, template{text: text})
	}
	return all
}

func loose(texts ...string) (all []template) {
	for _, text := range texts {
		all = append(all, template{text: text, loose: true})
	}
	return all
}

// programTypes is what all programs share.
const programTypes = `
type variables struct {
	a, b uint8
	c    int8
	d    int64
	s, t []uint8
	p    *uint8
	w    string
	// These two may point to the same object.
	x *plain
	y *tagged
}

type cell struct {
	n     uint8
	pair  [2]uint8
	next  *cell
	inner plain
	held  any
}

type (
	plain  struct{ N uint8 }
	twin   plain
	tagged struct {
		N uint8 "tag"
	}
	outer struct{ *plain }

	getter   interface{ get() uint8 }
	accessor interface {
		getter
		set(uint8)
	}

	truth    bool
	small    uint8
	tiny     int8
	word     string
	couple   [2]uint8
	list     []uint8
	table    map[uint8]uint8
	link     *uint8
	action   func(uint8) uint8
	anything any
)

func (p plain) get() uint8     { return p.N }
func (p *plain) set(n uint8)   { p.N = n }
func (s small) get() uint8     { return uint8(s) }
func (c *cell) copied() cell   { return *c }
func same[T any](x T) T        { return x }
func both(a, b uint8) (_, _ uint8) { return b, a }

// put has an effect and a result, so it can be an operand.
func put[T any](p *T, value T) uint8 {
	*p = value
	return 1
}

// enter is like put, for a map.
func enter(m map[uint8]uint8, key uint8) uint8 {
	m[key] = 50
	return 1
}

// digits returns a number with one bit for each condition.
func digits(all ...bool) (n uint8) {
	for _, set := range all {
		n *= 2
		if set {
			n++
		}
	}
	return n
}

func held(c *cell) *plain {
	p, _ := c.held.(*plain)
	return p
}

// escaped hides its result from the compiler, and moves its target to the heap.
//
//go:noinline
func escaped[T any](x T) T {
	//outside: sink = x
	return x
}

func last(all ...any) any { return all[len(all)-1] }

func (l list) each(yield func(uint8) bool) {
	_ = yield(l[0]) && yield(l[1])
}

// checked has no //proof:wraps.
func checked(a, b uint8) uint8 { return a + b }

// push hides the capacity that append chooses, which Go leaves open.
func push(s []uint8, more ...uint8) []uint8 {
	if n := len(s) + len(more); n > cap(s) {
		return append(s, more...)[:n:n]
	}
	return append(s, more...)
}
`

// programStart declares the variables that templates use besides v.
const programStart = `v.t, v.p = v.s[1:], &v.s[2]
r := &cell{next: &cell{n: 9}}
var box any = v.a
var face getter = &plain{4}
var f func(uint8) uint8 = same
m := map[uint8]uint8{1: 8}
alias := m
_, _, _, _, _ = r, box, face, f, alias
`

// programEnd makes those variables part of the result.
const programEnd = `v.d += int64(r.n) + 3*int64(r.pair[0]) + 5*int64(r.pair[1]) + 7*int64(r.inner.N)
v.d += 11*int64(m[0]) + 13*int64(m[1]) + 17*int64(len(m))
return v
`

var parts = map[string][]template{
	"#S": exact("v.s", "v.t"),
	"#I": exact("0", "0", "1", "1", "v.b", "v.a%2"),
	"#K": exact("2", "3", "7", "100"),
	"#J": exact("1", "2", "3"), // an element of v.s at the start
	"#W": exact(`""`, `"a"`, `"bc"`, "v.w"),
	"#E": exact("==", "!="),
	"#O": exact("<", "<=", ">", ">=", "==", "!="),
	"#X": exact("&", "|", "^", "&^"),
	// #L is a variable of type uint8, and #A any operand of that type.
	"#L": exact("v.a", "#S[#I]", "*v.p", "r.n", "r.pair[v.a%2]", "r.inner.N", "v.x.N", "v.y.N"),
	"#A": exact("#L", "#L", "#L", "v.b", "uint8(v.c)", "uint8(v.d)", "uint8(cap(#S))"),
	"#N": numbers,
	"#C": conditions,
	"#T": statements,
	"#B": exact("{\n#T\n#T\n}"),
	"#F": effects,
	"#P": predicates,
	"#R": routes,
	// These three are for the lemmas and contracts in declared.
	"#Q": exact("&r.inner", "&r.inner", "v.x", "new(plain)"),
	"#H": exact("first@(#1)", "first@(#1)", "first@(#J)", "for {\nspin()\n}"),
	"#Y": exact("first@(#1)", "//outside: firstContract@(#1)"),
	"#G": setters,
	"#M": exact("String", "Error", "GoString"),
	"#V": exact("%v", "%s", "%d", "%#v", "%+v", "%T"),
	"#U": exact("s[0] = 9", "slices.Sort(s)", "clear(s)", "_ = append(s[:1], 8)", "_ = s[0]", "_ = len(s)"),
	"#D": exact("#1", "[]any{#1}", "struct{ F printed@ }{#1}", "new(#1)", "[]printed@{#1}"),
}

// numbers are expressions of type uint8.
var numbers = exact(
	"#A", "#A", "#A", "#A", "#A", "#A", "#A", "#A", "#A", "#A", "#A", "#A",
	"(#N + #N)", "(#N - #N)", "(#N * #K)", "(#N / #K)", "(#N % #K)", "(#N << 3)", "(#N >> 1)",
	"^(#N)", "-(#N)", "min(#N, #N)", "max(#N, #K)", "f(#N)", "face.get()", "r.copied().n",
)

var conditions = exact(
	"#N #O #N", "v.c #O int8(#N)", "v.c < 0 || v.d > 5", "v.p != nil && *v.p > 2", "len(#S) > 2", "r.next != nil",
)

// effects are expressions of type uint8 that change a variable.
var effects = loose(
	"put(&#L, #K)", "put(&#L, #K)", "put(&#S, []uint8{7, 8, 9})", "put(&v.p, &r.n)", "put(&r, &cell{n: 5, next: r})",
	"uint8(copy(#S, v.s[1:]))", "uint8(len(append(#S[:1], 6)[:0]))", "func() uint8 { #L = #K; return 2 }()",
)

// predicates are the bodies of functions from n to bool. In the compiled run,
// spin ends a loop that would not end.
var predicates = loose(
	"return n #O #J", "return n #O #J", "return n%2 #E 0",
	"return n #O #L",
	"for n == #J {\nspin()\n}\nreturn n #O #J",
	"for n > #J {\nspin()\n}\nreturn n #O 2",
	"for range n {\n}\nreturn n #O #J",
	"#L = n\nreturn n #O #J",
)

// routes lead from the parameters of a lemma or a contract to a uint8.
var routes = exact(
	"c.inner.N", "c.inner.N", "q.N", "held(c).N", "held(c).N",
)

// setters declare a function that code outside the proof may call, and that
// may change a package variable. The compiled run calls it first.
var setters = exact(
	"func change@() {}",
	"func change@() { global@++ }",
	"var change@ = func() { global@ = 9 }",
	"func change@() { put(&global@, 9) }",
	"func change@() {}\nfunc init() { global@ = 9 }",
	"type admin@ struct{}\nfunc (admin@) Change() { global@ = 9 }\n//outside: var change@ = admin@{}.Change",
	"type Admin@[T any] struct{}\nfunc (Admin@[T]) Change() { global@ = 9 }\n//outside: var change@ = Admin@[int]{}.Change",
)

var statements = slices.Concat(
	arithmetic, comparisons, conversions, memory, interfaces, control, unordered, libraryCalls, vocabulary, declared,
	mapStatements, deferredCalls,
)

// subjects are the statements around which the programs of a batch are built.
// Some get more turns, since only few combinations of their random parts are
// accepted, or make an alias or a cycle.
var subjects = slices.Concat(statements, libraryCalls, slices.Repeat(declared, 3))

var arithmetic = slices.Concat(
	exact(
		"v.a = #N", "v.b = #N % 3", "v.c += int8(#N)", "v.c = -v.c / #K", "v.c >>= 2", "v.c = ^v.c << 1",
		"v.d = v.d*#K - int64(v.c)", "v.d %= -#K", "v.d--", "_ = v.a / v.b",
		"v.c = min(v.c, int8(v.d), max(v.c, -#K))", "v.a = uint8(uint16(#N) * 3 >> 2)",
		"v.a = (#N + #N) * #K - #N / #K", "v.a = -(#N) % #K << 1", "v.a = min(^(#N), max(#N, #K))",
		"v.a += same[uint8](#K) & 6 | same[uint8](#K) ^ 9 &^ same[uint8](#K)",
		"v.c += same[int8](-#K) & 6 | same[int8](#K) ^ -9 &^ same[int8](-#K)",
		`v.w = same("a") + "bc"`, "v.a += uint8(len(same(`abc`)))",
	),
	loose(
		"v.a = #N #X #N", "v.c = v.c #X int8(#N)", "v.d = int64(uint64(v.d) #X uint64(#N))",
		"v.a = #N << v.b", "v.c >>= v.b", "v.d = int64(uint64(v.d) >> v.b << v.b)", "v.a <<= v.c",
		"v.a = #N * #N", "v.a = #N / (#N | 1)", "v.c %= int8(#N)", "v.a = checked(#N, #N)",
		"v.w += #W", "v.a = uint8(len(v.w + #W))",
	),
)

// comparisons use each operator, so that one program covers them all.
var comparisons = exact(
	"{\nm, n := #N, #N\nv.a = digits(m < n, m <= n, m > n, m >= n, m == n, m != n)\n}",
	"{\nm, n := v.c, int8(#N)\nv.a = digits(m < n, m <= n, m > n, m >= n, m == n, m != n)\n}",
	"{\nm, n := #C, #C\nv.a = digits(m == n, m != n, !m, m && n, m || n)\n}",
	"v.a = digits(v.w == #W, v.w != #W)",
	"v.a = digits(r.inner == plain{#N}, *v.x != r.inner, r.pair == [2]uint8{#N, 0}, r.pair != [2]uint8{})",
	"v.a = digits(v.p == &#L, v.p != &#L, r == r.next, v.x == (*plain)(v.y))",
	"v.a = digits(#S == nil, #S[:0] != nil, f == nil, f != nil)",
	"v.a = digits(box == any(#N), box != nil, face == getter(small(#N)), box == any(face))",
)

var conversions = exact(
	"v.a = uint8(small(#N))", "v.c = int8(tiny(v.c))", "v.w = string(word(v.w))", "v.a = digits(bool(truth(same(#C))))",
	"r.pair = couple(r.next.pair)", "#S = list(#S)", "v.p = link(v.p)", "f = action(f)", "box = anything(box)",
	"r.inner = plain(*v.y)", "*v.y = tagged(r.inner)", "(*twin)(v.x).N = #N", "v.y = (*tagged)(new(plain{#N}))",
)

var memory = slices.Concat(
	exact(
		"#L = #N", "#L += #N", "#L, #L = #N, #N", "#L, #L = both(#N, #N)", "v.x.N, v.y.N = #N, #N",
		"#S = #S[#I:]", "#S = #S[:v.b+1]", "#S = #S[#I:2:3]", "#S = #S[:cap(#S)]", "clear(#S[#I:])",
		"#S = push(#S, #N)", "#S = push(#S[:#I], #S...)", "v.a = uint8(copy(#S[#I:], #S))", "#S = make([]uint8, 2, v.b%3+3)",
		"v.p = &#S[#I]", "v.p = new(#N)", "r.pair[#I] = #N", "r = &cell{n: #N, pair: r.pair, next: r}", "*r = *r.next", "r.next.n += #N",
		"v.a = same(r.pair)[#I]", "{\na := [3]uint8{#N, #N}\n#S = a[#I:]\na[1]++\n}", "outer{v.x}.N = #N",
		"{\ngrid := [2][2]uint8{r.pair}\ngrid[#I][#I] = #N\nr.pair = grid[#I]\n}",
	),
	loose(
		"v.p = &#L", "r.held = &r.inner", "#S = append(#S, #N)", "#S = r.pair[:]",
		"v.a = digits(escaped(new([0]uint8)) #E escaped(new([0]uint8)))",
		"v.a = digits(escaped(new(struct{})) #E escaped(new(struct{})))",
		"v.d = int64(len(make([]struct{}, int64(v.b+1)<<50)))",
	),
)

var interfaces = exact(
	"box = #N", "box = r.inner", "box = face", "box = last(#N, r.inner, small(#N))",
	"v.a, _ = box.(uint8)", "v.a += box.(uint8)", "face = small(#N)", "face = v.x",
	"face.(accessor).set(#N)", "if a, ok := face.(accessor); ok {\na.set(#N)\nface = a\n}", "v.a = face.get()",
	"f = func(uint8) uint8 { return v.b }", "v.a = f(#N)", "func(n uint8) { v.a, r.n = n, v.a }(#N)",
	"{\nget := v.x.get\nset := v.x.set\nset(#N)\nv.a = get()\n}", "v.a = getter.get(face)", "v.a = (*plain).get(v.x)",
)

var control = slices.Concat(
	exact(
		"if #C #B else #B", "if #C #B", "for range 2 #B", "if #C {\nreturn v\n}", "if #C {\nv.p = nil\n}",
		"for range 3 {\nif #C {\nbreak\n}\nv.a++\n}", "switch box.(type) {\ncase uint8: #B\ncase plain: #B\n}",
		"switch #N % 4 {\ncase 0:\nv.a++\nfallthrough\ncase 1, 2:\nv.c--\ndefault: #B\n}",
		"for i, n := range r.pair {\nr.pair[1-i] = n + #N\n}", "if #N > 200 {\npanic(`explicit`)\n}",
		"next@:\nfor range 2 {\nfor range 2 {\nif #C {\ncontinue next@\n}\nv.a++\n}\n}",
		"for n := range list(v.s).each {\nif n == 2 {\nbreak\n}\nr.n = n\n}",
	),
	loose(
		"for range v.b #B", "for i, n := range #S {\n#S[i%2] = n\n#T\n}", "for i := uint8(0); i < v.b; i++ #B",
		"for c := r; c != nil && c.n != 77; c = c.next {\nc.n = 77\n}",
		"{\ni := 0\nagain@:\nif i++; i < 3 {\n#L = #N\ngoto again@\n}\n}",
		"{\nall := [2]*uint8{&#L, &#L}\nfor i := range v.b % 2 {\nall[i] = new(uint8)\n}\n*all[1] = 77\n}",
		"{\nvar a [2]uint8\nfunc() { v.t = a[:] }()\nfor range v.b + 1 {\n#T\nv.t[0] = 77\n}\nv.a = a[0]\n}",
	),
)

// unordered statements have a call beside an operand that it may change.
var unordered = loose(
	"v.a = #L + #F", "v.a = #F + #L", "#L, _ = #L, #F", "#L = #F", "#L += #F", "v.a, v.b = both(#L%3, #F)",
	"r.pair = [2]uint8{#L, #F}", "#S = push(#S, #F)", "v.a = #S[#F%2]", "v.a = digits(#L > 2 && #F > 0, #L > 2)",
	"{\nn, _ := v.a, put(&v.a, #K)\nr.n = n\n}", "v.s[0] = put(&v.s, v.t)", "v.a = r.n + put(&r.n, #K)",
)

var libraryCalls = loose(
	"#S = slices.Insert(#S, int(#I), #N)", "#S = slices.Insert(#S[:2], 1, #S[:2]...)", "#S = slices.Delete(#S, 0, int(#I))",
	"#S = slices.Clone(#S)", "#S = slices.Compact(#S)", "#S[0] = #N\nslices.Sort(#S)", "slices.Reverse(#S)",
	"v.a = digits(slices.Contains(#S, #N), slices.Equal(#S, #S))", "v.c = int8(slices.Index(#S, #N))",
	"v.c = int8(cmp.Compare(#N, #N))",
	"{\nat, found := slices.BinarySearch(#S, #N)\nv.c, v.a = int8(at), digits(found)\n}",
	"v.a = digits(slices.ContainsFunc(#S, func(n uint8) bool {\n#P\n}))",
	"v.c = int8(slices.IndexFunc(#S, func(n uint8) bool {\n#P\n}))",
	"#S = slices.DeleteFunc(#S, func(n uint8) bool {\n#P\n})",
	"v.c = int8(sort.Search(len(v.s), func(i int) bool {\nn := v.s[i]\n#P\n}))",
	// Many predicates are refused. This one never is.
	"{\nbig := func(n uint8) bool { return n > #J }\nv.a = digits(slices.ContainsFunc(#S, big))\n"+
		"v.c = int8(slices.IndexFunc(#S, big))\nv.t = slices.DeleteFunc(v.t, big)\n}",
	"v.c = int8(sort.Search(len(v.s), func(i int) bool { return v.s[i] > #J }))",
	"v.c = int8(bits.OnesCount64(uint64(v.d)) + bits.TrailingZeros64(same[uint64](#K)))",
	"v.w = strings.Join([]string{v.w, #W}, #W)", "v.w = fmt.Sprint(#N, r.inner)", "v.w = fmt.Sprintf(same(`%d %T`), #N, box)",
	"v.a = digits(errors.New(v.w) == nil)", "v.a = digits(fmt.Errorf(`%w`, errors.New(v.w)) != nil)",
)

// vocabulary has the functions of package proof that compiled code can evaluate
// without a runtime.
var vocabulary = loose(
	"v.a = digits(proof.Exists(0, len(v.s), func(i int) bool {\nn := v.s[i]\n#P\n}))",
	"v.a = digits(proof.Forall(1, 3, func(n uint8) bool {\n#P\n}))",
	"v.a = digits(proof.Disjoint(#S[:#I], #S), proof.Same(#S, #S[#I:]), proof.Split(#C))",
	"v.a = digits(proof.Bit(uint64(v.d) #X 1<<v.b, int(#I)), proof.Bit(uint64(v.d)>>v.b, 62))",
)

const printedType = "type printed@ []uint8\nfunc (s printed@) #M() string {\n#U\nreturn ``\n}"

// declared are the statements that need declarations.
var declared = []template{
	{text: "v.a += global@", declarations: "var global@ = same[uint8](#K) + 1"},
	{text: "r.pair = global@.pair", declarations: "var global@ = cell{pair: [2]uint8{#K, #K}}"},
	{text: "v.a = global@", declarations: "var global@ uint8 = #K\n#G\n//outside: func init() { change@() }", loose: true},
	{
		text: "v.a = early@", loose: true,
		declarations: `type reader@ struct{}
func (reader@) get() uint8 { return late@ }
var early@ = getter(reader@{}).get()
var late@ = escaped[uint8](#K)`,
	},
	{text: "_ = fmt.Sprint(#D)", choices: []string{"printed@(#S)"}, declarations: printedType, loose: true},
	{text: "_ = fmt.Sprintf(same(`#V`), #D)", choices: []string{"printed@(#S)"}, declarations: printedType, loose: true},
	{text: "_ = fmt.Errorf(same(`%v #V`), #N, #D)", choices: []string{"printed@(#S)"}, declarations: printedType, loose: true},
	{
		text: "v.a = digits(errors.Is(matcher@(#S), errors.New(v.w)))", loose: true,
		declarations: "type matcher@ []uint8\nfunc (matcher@) Error() string { return `` }\nfunc (s matcher@) Is(error) bool {\n#U\nreturn false\n}",
	},
	{
		text: "r.held = #Q\nlemma@(r, v.x)", choices: []string{"#R", "#R"}, loose: true,
		declarations: `//proof:lemma
func lemma@(c *cell, q *plain) {
	if c == nil || q == nil || held(c) == nil {
		return
	}
	#1 = 1
	#2 = 2
	proof.Assert("a guess about aliases", #1 == 1)
}`,
	},
	{
		text: "r.held = #Q\nwrite@(r, #Q)", choices: []string{"#R", "#R"}, loose: true,
		declarations: `func write@(c *cell, q *plain) {
	#1 = 1
	#2 = 2
}
//proof:contract write@
func contract@(c *cell, q *plain) {
	proof.Assert("not nil", c != nil && q != nil && held(c) != nil)
	proof.Modifies(&#1, &#2)
	write@(c, q)
	proof.Assert("a guess about aliases", #1 == 1 && #2 == 2)
}`,
	},
	{
		// The contract gets a field of a local variable, which holds a pointer.
		text: "{\nvar local struct{ c cell }\nlocal.c.held = #Q\nwrite@(&local.c, r)\n}", loose: true,
		declarations: `func write@(c, other *cell) { other.inner.N, held(c).N = 1, 2 }
//proof:contract write@
func contract@(c, other *cell) {
	proof.Assert("not nil", c != nil && other != nil && held(c) != nil)
	proof.Modifies(&other.inner, held(c))
	write@(c, other)
	proof.Assert("a guess about aliases", other.inner.N == 1 && held(c).N == 2)
}`,
	},
	{
		text: "lemma@(#N)", loose: true,
		declarations: "//proof:lemma\nfunc lemma@(n uint8) { proof.Assert(`a guess`, n/#K #O n || n == 0) }",
	},
	{
		text: "v.a = half@(#N)", loose: true,
		declarations: `func half@(n uint8) uint8 { return n / 2 }
//proof:contract half@
func contract@(n uint8) { proof.Assert("at most n", half@(n) <= n) }`,
	},
	{
		// The contracts guess which calls return, and their claims may use each other.
		text: "#Y", choices: []string{"#J", "#J"}, loose: true,
		declarations: `func first@(uint8) {}
func second@(uint8) {}
//proof:contract first@
func firstContract@(n uint8) {
	first@(n)
	if n == #1 {
		second@(#2)
	}
	proof.Assert("a guess", n != #1)
}
//proof:contract second@
func secondContract@(n uint8) {
	second@(n)
	if n == #2 {
		#H
	}
	proof.Assert("a guess", n != #2)
}`,
	},
	{
		text: "v.a = double@(#N)",
		declarations: `//proof:wraps double@
func double@(n uint8) uint8 { return n + n }
//proof:around double@
func around@(n uint8) { proof.Assert("even", double@(n)%2 == 0) }`,
	},
	{
		text: "fill@(#S, #N)", loose: true,
		declarations: `func fill@(s []uint8, n uint8) {
	for i := range s {
		s[i] = n
	}
}
//proof:loop fill@ 1
func invariant@(s []uint8, n uint8, done int) {
	proof.Each(0, done, func(i int) { proof.Assert("filled", s[i] == n) })
}`,
	},
}
