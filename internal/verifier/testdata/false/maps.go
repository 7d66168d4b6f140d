//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

//proof:theorem
func mapKeepsOtherKeys(m map[string]int, key, other string) {
	if m == nil || key == other {
		return
	}
	size := len(m)
	before, had := m[other]
	_, replaces := m[key]
	m[key] = 1
	proof.Assert("the key is set", m[key] == 1 && (len(m) == size) == replaces)
	delete(m, key)
	after, has := m[other]
	proof.Assert("the key is gone", m[key] == 0 && len(m) <= size)
	proof.Assert("the other key stays", before == after && had == has && (!has || len(m) > 0))
}

//proof:theorem
func nilMapIsEmpty(key bool) {
	var m map[bool]*int
	delete(m, key)
	proof.Assert("it is empty", m[key] == nil && len(m) == 0)
}

// fails: the map is not nil (refuted)
//
//proof:theorem
func nilMapIsWritten(m map[int]int) { m[1] = 1 }

type namedMap map[int]int

// fails: the maps differ (refuted)
// false for: m := map[int]int{}; mapsAlias(m, m)
//
//proof:theorem
func mapsAlias(a map[int]int, b namedMap) {
	if a != nil && b != nil {
		a[1] = 1
		b[1] = 2
		proof.Assert("the maps differ", a[1] == 1)
	}
}

// fails: the keys differ (refuted)
// false for: keysAlias("a", "a")
//
//proof:theorem
func keysAlias(a, b string) {
	m := map[string]int{}
	m[a] = 1
	m[b] = 2
	proof.Assert("the keys differ", len(m) == 2)
}

// fails: the elements differ (refuted)
// false for: p := new(int); elementsAlias(map[int]*int{1: p, 2: p})
//
//proof:theorem
func elementsAlias(m map[int]*int) {
	if m[1] != nil && m[2] != nil {
		*m[1] = 1
		*m[2] = 2
		proof.Assert("the elements differ", *m[1] == 1)
	}
}

// fails: zero means absent (refuted)
// false for: zeroIsPresent(map[int]int{1: 0})
//
//proof:theorem
func zeroIsPresent(m map[int]int) {
	n, ok := m[1]
	proof.Assert("zero means absent", n != 0 || !ok)
}

// fails: the map is smaller (refuted)
// false for: absentKeyIsDeleted(map[int]int{})
//
//proof:theorem
func absentKeyIsDeleted(m map[int]int) {
	before := len(m)
	delete(m, 1)
	proof.Assert("the map is smaller", len(m) < before)
}

// fails: the loop leaves the key (refuted)
// false for: loopDeletesKey([]int{-5})
//
//proof:theorem
func loopDeletesKey(keys []int) {
	m := map[int]bool{-5: true}
	for _, key := range keys {
		delete(m, key)
	}
	proof.Assert("the loop leaves the key", m[-5])
}

func forgetKey(m map[int]int) { delete(m, 1) }

// fails: Modifies of hidesMapWrite lists
//
//proof:contract forgetKey
func hidesMapWrite(m map[int]int) { forgetKey(m) }

func setKey(m map[int]int) int {
	m[1] = 1
	return 0
}

// fails: the call of setKey may change an operand
//
//proof:theorem
func lookupBesideCall() int {
	m := map[int]int{}
	return m[1] + setKey(m)
}

// fails: the call of setKey may change an operand
//
//proof:theorem
func updateBesideCall() {
	m := map[int]int{}
	m[1] += setKey(m)
}

// fails: the call of setKey may change an operand
//
//proof:theorem
func lengthBesideCall() int {
	m := map[int]int{}
	return len(m) + setKey(m)
}

// fails: Range has no model
//
//proof:theorem
func mapHasAnOrder() {
	for key := range map[int]int{1: 1, 2: 2} {
		proof.Assert("the first key comes first", key == 1)
		break
	}
}

// fails: a map with keys of type float64
// false for: floatKeys()
//
//proof:theorem
func floatKeys() {
	zero := 0.0
	m := map[float64]bool{}
	m[zero] = true
	m[zero/zero] = true
	proof.Assert("a key is found again", m[zero/zero])
}

// fails: a map literal whose keys may be equal
// false for: lastEntryWins(0)
//
//proof:theorem
func lastEntryWins(key int) {
	m := map[int]int{key: 1, 0: 2}
	proof.Assert("the last entry of a literal wins", m[0] == 2)
}

// The keys are constant and variable, as above, but in a literal without a type.
//
// fails: a map literal whose keys may be equal
// false for: lastEntryWinsInInnerLiteral("a")
//
//proof:theorem
func lastEntryWinsInInnerLiteral(key string) {
	all := []map[string]int{{key: 1, "b": 2, "a": 3}}
	proof.Assert("the last entry of a literal wins", all[0]["a"] == 3)
}

func flagsOf[K ~bool](key K) map[K]int { return map[K]int{key: 1, true: 2} }

// A hypothesis must not assume that the keys differ.
//
// fails: a map literal whose keys may be equal
// false for: lastEntryWinsInHypothesis(true)
//
//proof:theorem
func lastEntryWinsInHypothesis(key bool) {
	var last int
	proof.Given(func() { last = flagsOf(key)[true] })
	proof.Assert("the last entry of a literal wins", last == 2)
}

//proof:theorem
func literalHasDifferentKeys(key int) {
	if key != 0 {
		m := map[int]int{key: 1, 0: 2}
		m[key] = 3
		proof.Assert("each key has its value", m[0] == 2 && m[key] == 3)
	}
}

var fromLiteral = map[int]int{1: 2}[1]

// fails: a map in the initializer of a package variable
// false for: literalInInitializer()
//
//proof:theorem
func literalInInitializer() { proof.Assert("the literal is empty", fromLiteral == 0) }

func newSharedMap() map[int]int { return map[int]int{1: 2} }

var sharedMap = newSharedMap()

// fails: the package variable sharedMap
// false for: mapInPackageVariable()
//
//proof:theorem
func mapInPackageVariable() { proof.Assert("the map is empty", sharedMap[1] == 0) }

// fails: a pointer to a field or to a local variable is stored in an object
//
//proof:theorem
func fieldInMap(p *stored) {
	if p != nil {
		_ = map[int]*int{1: &p.N}
	}
}

func resetElement(m map[int]*stored) {
	if p := m[1]; p != nil {
		p.N = 0
	}
	delete(m, 1)
}

//proof:contract resetElement
func resetsElement(m map[int]*stored) {
	proof.ModifiesAll(m, (*stored)(nil))
	resetElement(m)
	proof.Assert("the key is gone", m[1] == nil)
}

// fails: other objects stay (refuted)
// false for: p := &stored{}; allMayChange(map[int]*stored{1: p}, p)
//
//proof:theorem
func allMayChange(m map[int]*stored, p *stored) {
	if p != nil {
		p.N = 1
		resetElement(m)
		proof.Assert("other objects stay", p.N == 1)
	}
}

// fails: the loop leaves the object (refuted)
// false for: allMayChangeInLoop(1)
//
//proof:theorem
func allMayChangeInLoop(n int) {
	p := &stored{1}
	m := map[int]*stored{1: p}
	for range n {
		resetElement(m)
	}
	proof.Assert("the loop leaves the object", p.N == 1)
}

func resetThrough(m map[int]*stored) { resetElement(m) }

// fails: Modifies of listsOnlyTheMap lists
//
//proof:contract resetThrough
func listsOnlyTheMap(m map[int]*stored) {
	proof.ModifiesAll(m)
	proof.Assert("there is an element", m[1] != nil)
	proof.Modifies(m[1])
	resetThrough(m)
}

func resetNumber(n *int) { *n = 0 }

//proof:contract resetNumber
func resetsNumber(n *int) {
	proof.ModifiesAll(n)
	proof.Assert("there is a number", n != nil)
	resetNumber(n)
}

// fails: a pointer to a field is passed to a contract with ModifiesAll
// false for: fieldIsNoObject()
//
//proof:theorem
func fieldIsNoObject() {
	p := &stored{1}
	resetNumber(&p.N)
	proof.Assert("the field stays", p.N == 1)
}
