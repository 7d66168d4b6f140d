//go:build proof

// Package generated has small theorems. A comment "fails:" has the start of the
// first failure of the theorem below it. The others must be proved.
package generated

import (
	"slices"
	"strconv"

	"github.com/tenet-go/tenet/internal/proof"
)

var _ = proof.Rules{Config: "paxos/Proof.cfg", Constants: "Last = 9"}

// fails: the result fits uint64 (refuted)
//
//proof:theorem
func overflow(a uint64) uint64 { return a + 1 }

//proof:theorem
func noOverflow(a uint64) uint64 { return min(a, 1<<62) + 1 }

// fails: the result fits int (refuted)
//
//proof:theorem
func quotientOverflows(a, b int) int {
	if b == 0 {
		return 0
	}
	return a / b
}

// fails: the result fits uint32 (refuted)
//
//proof:theorem
func lossyConversion(a uint64) uint32 { return uint32(a) }

// fails: the panic is unreachable (refuted)
//
//proof:theorem
func panics(a int) {
	if a == 1<<40 {
		panic("rare")
	}
}

// fails: unchanged (refuted)
//
//proof:theorem
func pointersMayAlias(p, q *int) {
	proof.Assume("not nil", p != nil && q != nil)
	before := *q
	*p = 1
	proof.Assert("unchanged", *q == before)
}

// fails: unchanged (refuted)
//
//proof:theorem
func appendMayOverwrite(s, t []int) {
	proof.Assume("apart", len(t) > 0 && proof.Disjoint(s, t))
	before := t[0]
	_ = append(s, 1)
	proof.Assert("unchanged", t[0] == before)
}

//proof:theorem
func appendToClipped(s, t []int) {
	proof.Assume("not empty", len(t) > 0)
	before := t[0]
	_ = append(slices.Clip(s), 1)
	proof.Assert("unchanged", t[0] == before)
}

// fails: the verifier cannot execute this: make chan
//
//proof:theorem
func unknownConstruct() chan int { return make(chan int) }

// fails: the verifier cannot execute this: a call of strconv.Itoa
//
//proof:theorem
func unknownFunction(a int) string { return strconv.Itoa(a) }

// fails: the verifier cannot execute this: go
//
//proof:theorem
func goroutine() { go func() {}() }

// fails: the verifier cannot execute this: recursion
//
//proof:theorem
func recursion() { recursion() }

//proof:theorem
func unknownButUnreachable(a uint) {
	if a/2 > a {
		_ = make(chan int)
	}
}

var counter int

func count() *int { return &counter }

// fails: the verifier cannot execute this: the package variable counter
//
//proof:theorem
func changedVariable() { proof.Assert("zero", counter == 0) }

// The solver cannot decide this, and it is true.
//
// fails: no sum of cubes (not proved
//
//proof:theorem
func undecided(a, b, c uint16) {
	x, y, z := uint64(a)+1, uint64(b)+1, uint64(c)+1
	proof.Assert("no sum of cubes", x*x*x+y*y*y != z*z*z)
}

// fails: the hypotheses contradict each other
//
//proof:theorem
func vacuous(a int) {
	proof.Assume("both", a > 3 && a-1 < 2)
}

func fill(s []int, last int) {
	for i := range s {
		s[i] = min(i, last)
	}
}

//proof:loop fill 1
func filled(s []int, done int) {
	proof.Each(0, done, func(i int) { proof.Assert("in order", s[i] == i) })
}

//proof:theorem
func loop(s []int) {
	fill(s, len(s))
	proof.Assert("the last", len(s) == 0 || s[len(s)-1] == len(s)-1)
}

// No bounded unrolling would find this.
//
// fails: loop invariant filled, after an iteration: in order
//
//proof:theorem
func loopFailsLate(s []int) { fill(s, 1_000_000) }

// fails: unchanged (refuted)
//
//proof:theorem
func loopForgetsWhatItWrites(s []*int, p *int) {
	proof.Assume("zero", p != nil && *p == 0)
	for _, q := range s {
		if q != nil {
			*q = 1
		}
	}
	proof.Assert("unchanged", *p == 0)
}

func set(p, q *int) { *p, *q = 1, 1 }

// fails: Modifies of frame lists int
//
//proof:contract set
func frame(p, q *int) {
	proof.Assert("not nil", p != nil && q != nil)
	proof.Modifies(p)
	set(p, q)
}

// fails: contract frame: not nil (refuted)
//
//proof:theorem
func precondition(p *int) { set(p, new(int)) }

func erase(s []int, i int) { s[i] = 0 }

//proof:contract erase
func erases(s []int, i, other int) {
	proof.Assert("in range", 0 <= i && i < len(s) && 0 <= other && other < len(s))
	proof.Modifies(s)
	was := s[other]
	erase(s, i)
	proof.Assert("the other stays", other == i || s[other] == was)
}

// fails: only the named element is known (refuted)
//
//proof:theorem
func ghostParameter(other int) {
	proof.Assume("the second", other == 1)
	s := []int{5, 6, 7}
	erase(s, 0)
	proof.Assert("the named element is known", s[1] == 6)
	proof.Assert("only the named element is known", s[2] == 7)
}

// fails: after a write (refuted)
//
//proof:theorem
func searchesRepeat(s []int, x int) {
	proof.Assume("not empty", len(s) > 0)
	first, _ := slices.BinarySearch(s, x)
	second, _ := slices.BinarySearch(s, x)
	proof.Assert("without a write", first == second)
	s[0] = x
	third, _ := slices.BinarySearch(s, x)
	proof.Assert("after a write", first == third)
}

//proof:lemma
func halves(a int) {
	proof.Given(func() { proof.Assert("positive", a > 0) })
	proof.Assert("smaller", a/2 < a)
}

// fails: lemma halves: positive (refuted)
//
//proof:theorem
func lemmaNeedsItsHypothesis(a int) { halves(a) }

// fails: smaller (refuted)
//
//proof:lemma
func falseLemma(a int) { proof.Assert("smaller", a/2 < a) }

// fails: all are zero
//
//proof:theorem
func separately(s []int) {
	proof.Separately(func() { proof.Each(0, len(s), func(i int) { proof.Assert("all are zero", s[i] == 0) }) })
}

// fails: still zero (
//
//proof:theorem
func hiddenFactsExpire(s []int) {
	zeros := func() { proof.Each(0, len(s), func(i int) { proof.Assert("still zero", s[i] == 0) }) }
	proof.Hide(func() { proof.Given(zeros) })
	proof.Hide(zeros)
	proof.Assume("not empty", len(s) > 0)
	s[0] = 1
	proof.Hide(zeros)
}

func allZero(p *[]int) {
	proof.Hide(func() { proof.Each(0, len(*p), func(i int) { proof.Assert("all zero", (*p)[i] == 0) }) })
}

//proof:theorem
func whicheverPointer(p, q *[]int, other bool) {
	proof.Given(func() { allZero(p) })
	proof.Given(func() { allZero(q) })
	if other {
		p = q
	}
	proof.Whichever(p, allZero)
}

// fails: all zero (
//
//proof:theorem
func whicheverNeedsTheFirst(p, q *[]int, other bool) {
	proof.Assume("not nil", q != nil)
	proof.Given(func() { allZero(p) })
	if other {
		p = q
	}
	proof.Whichever(p, allZero)
}

// fails: all zero (
//
//proof:theorem
func whicheverNeedsTheSecond(p, q *[]int, other bool) {
	proof.Assume("not nil", p != nil)
	proof.Given(func() { allZero(q) })
	if other {
		p = q
	}
	proof.Whichever(p, allZero)
}

// fails: in the second case (refuted)
//
//proof:theorem
func split(a int) {
	if !proof.Split(a > 0) {
		proof.Assert("in the second case", a < 0)
	}
}

//proof:theorem
func sorts(a, b int) {
	before, s := []int{a, b}, []int{a, b}
	slices.Sort(s)
	proof.Assert("moved", s[0] == before[proof.BeforeSort(0)] && s[1] == before[proof.BeforeSort(1)])
	proof.Assert("ordered", s[0] <= s[1])
}

// fails: found (
//
//proof:theorem
func searchNeedsOrder(s []int) {
	proof.Assume("not empty", len(s) > 0)
	_, found := slices.BinarySearch(s, s[0])
	proof.Assert("found", found)
}

//proof:theorem
func rule(a, b int) {
	proof.Assume("higher", proof.Holds(`$1 \in Acceptors /\ $2 \in Ballots /\ $2 > promised[$1]`, a, b))
	proof.Rule(`Phase1b($1, $2)`, a, b)
	proof.Assert("promised", proof.Holds(`promised[$1] = $2`, a, b))
}

// fails: rule Phase1b: b > promised[a]
//
//proof:theorem
func guard(a, b int) {
	proof.Assume("not lower", proof.Holds(`$1 \in Acceptors /\ $2 \in Ballots /\ $2 >= promised[$1]`, a, b))
	proof.Rule(`Phase1b($1, $2)`, a, b)
}

// fails: the verifier cannot translate this: Chosen(1) is not a disjunct of Next
//
//proof:theorem
func noRule() { proof.Rule(`Chosen(1)`) }

// fails: the verifier cannot execute this: "Inductive" is not an invariant
//
//proof:theorem
func unprovedInvariant() { proof.Use("Inductive") }

// fails: stable (
//
//proof:theorem
func otherSteps(a int) {
	proof.Assume("none", proof.Holds(`promised[$1] = 0`, a))
	proof.AnyStep().Take()
	proof.Assert("stable", proof.Holds(`promised[$1] = 0`, a))
}

type cell struct{ value int }

type holder struct{ cell cell }

func itself(c *cell) *cell { return c }

//proof:contract itself
func returnsItself(c *cell) { proof.Assert("the same", itself(c) == c) }

// fails: contract returnsItself: the verifier cannot execute this: the contract returnsItself may keep a pointer
//
//proof:theorem
func contractReturnsField(h *holder) {
	if h != nil {
		itself(&h.cell).value = 1
		proof.Assert("two", h.cell.value == 2)
	}
}

func setBoth(a *[1]int, p *int) { a[0], *p = 1, 2 }

// fails: the verifier cannot execute this: a pointer to an array that may overlap a slice
//
//proof:contract setBoth
func setsBoth(a *[1]int, p *int) {
	proof.Assert("not nil", a != nil && p != nil)
	proof.Modifies(a, p)
	setBoth(a, p)
	proof.Assert("both are set", a[0] == 1 && *p == 2)
}

// fails: contract setsBoth: the verifier cannot execute this: two arguments of the contract setsBoth overlap
//
//proof:theorem
func contractGetsArrayAndElement(alias bool) {
	if a := new([1]int); alias {
		setBoth(a, &a[0])
		proof.Assert("one", a[0] == 1)
	}
}

func setInside(c *cell, around any) {
	c.value = 1
	if h, ok := around.(*holder); ok && h != nil {
		h.cell.value = 2
	}
}

// fails: the verifier cannot execute this: an unknown pointer to generated.cell
//
//proof:contract setInside
func setsInside(c *cell, around any) {
	proof.Assert("not nil", c != nil)
	proof.Modifies(c)
	if h, ok := around.(*holder); ok && h != nil {
		proof.Modifies(h)
	}
	setInside(c, around)
	proof.Assert("set", c.value == 1)
}

// fails: contract setsInside: the verifier cannot execute this: two arguments of the contract setsInside overlap
//
//proof:theorem
func contractGetsObjectInInterface(h *holder) {
	if h != nil {
		setInside(&h.cell, h)
		proof.Assert("one", h.cell.value == 1)
	}
}

func idle(*int) {}

// fails: the contract itself leaves int
//
//proof:contract idle
func writesItself(p *int) {
	proof.Assert("not nil", p != nil)
	idle(p)
	*p = 1
}

func spin(n int) {
	for range n {
	}
}

//proof:loop spin 1
func onlyForCallers(secret int) { proof.Assert("never proved", secret == 0) }

//proof:lemma
func spins(n int) { spin(n) }

// fails: zero (refuted)
//
//proof:theorem
func lemmaHasNoInvariantsOfCallers(secret int) {
	spins(20)
	proof.Assert("zero", secret == 0)
}

type link struct{ next *int }

func linksTo(p *int) []link { return []link{{p}} }

//proof:contract linksTo
func linksInNewMemory(p *int) {
	s := linksTo(p)
	proof.Assert("linked", len(s) == 1 && s[0].next == p)
}

// fails: unreachable (refuted)
//
//proof:theorem
func loopForgetsNoLaterObjects(s []*link, reached bool) {
	for _, l := range s {
		if l != nil {
			l.next = nil
		}
	}
	if reached {
		linksTo(new(int))
		proof.Assert("unreachable", false)
	}
}

var (
	incremented int
	_           = increment(&incremented)
)

func increment(p *int) int { *p++; return 0 }

// fails: the verifier cannot execute this: the package variable incremented
//
//proof:theorem
func changedByInitializer() { proof.Assert("zero", incremented == 0) }

// The compiled call leaves 2 and 1: it compares the last element with 2.
//
// fails: no 1 is left (
//
//proof:theorem
func deletionReadsItsSlice() {
	s := []int{1, 2, 1}
	left := slices.DeleteFunc(s, func(n int) bool { return n == s[0] })
	proof.Assert("no 1 is left", len(left) < 2 || left[1] != 1)
}

//proof:theorem
func deletionReadsAnotherSlice(s []int) {
	proof.Assume("not empty", len(s) > 0)
	left := slices.DeleteFunc(slices.Clone(s), func(n int) bool { return n == s[0] })
	proof.Assert("the first is gone", len(left) == 0 || left[0] != s[0])
}

// fails: equal (
//
//proof:theorem
func operatorsHaveTheirOwnNames(a, b uint64) { proof.Assert("equal", b == 0 || a|b == a/b) }

// fails: the index is in range
//
//proof:theorem
func namedLikeACounter(s [3]int) {
	for rangeindex := 0; rangeindex < 9; rangeindex++ {
		_ = s[rangeindex]
	}
}

func arePositive(s []int) {
	proof.Each(0, len(s), func(i int) { proof.Assert("an element is positive", s[i] > 0) })
}

//proof:theorem
func asideIsKnownAside(s []int) {
	proof.Aside(func() { proof.Given(func() { arePositive(s) }) })
	if len(s) > 0 {
		proof.Aside(func() { proof.Assert("the first is positive", s[0] > 0) })
		proof.Assert("what has no quantifier is known everywhere", s[0] >= 0)
	}
}

// fails: the first is positive
//
//proof:theorem
func asideIsUnknownElsewhere(s []int) {
	proof.Aside(func() { proof.Given(func() { arePositive(s) }) })
	proof.Assert("the first is positive", len(s) == 0 || s[0] > 0)
}

// fails: an element is positive
//
//proof:theorem
func asideIsProved(s []int) {
	proof.Aside(func() { arePositive(s) })
}

// fails: the hypotheses contradict each other
//
//proof:theorem
func asideContradicts(s []int) {
	proof.Aside(func() { proof.Given(func() { arePositive(s) }) })
	proof.Assume("the first is negative", len(s) > 0 && s[0] < 0)
}
