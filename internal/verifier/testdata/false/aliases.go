//go:build proof

package generated

import "github.com/tenet-go/tenet/internal/proof"

type (
	stored struct{ N int }
	public struct {
		N int `json:"n"`
	}
)

// fails: the pointers differ (refuted)
// false for: p := &stored{}; tags(p, (*public)(p))
//
//proof:theorem
func tags(p *stored, q *public) {
	if p != nil && q != nil {
		p.N, q.N = 1, 2
		proof.Assert("the pointers differ", p.N == 1)
	}
}

type (
	bare   = struct{ N int }
	marked = struct {
		N int "mark"
	}
	bareList   []bare
	markedList []marked
)

// fails: the slices differ (refuted)
// false for: s := bareList{{}}; tagsInSlices(s, markedList(s))
//
//proof:theorem
func tagsInSlices(s bareList, t markedList) {
	if len(s) > 0 && len(t) > 0 {
		s[0].N, t[0].N = 1, 2
		proof.Assert("the slices differ", s[0].N == 1)
	}
}

type (
	bareLink   struct{ to *bare }
	markedLink struct{ to *marked }
)

// fails: the links differ (refuted)
// false for: p := &bareLink{}; tagsBehindPointers(p, (*markedLink)(p))
//
//proof:theorem
func tagsBehindPointers(p *bareLink, other any) {
	if q, _ := other.(*markedLink); p != nil && q != nil {
		p.to = nil
		q.to = &marked{}
		proof.Assert("the links differ", p.to == nil)
	}
}

type (
	cell   struct{ value int }
	holder struct{ cell cell }
	box    struct{ content any }
)

// fails: may point to generated.holder.cell, and both are used
// false for: h := &holder{}; twoWrites(h, &box{&h.cell})
//
//proof:lemma
func twoWrites(h *holder, b *box) {
	if h == nil || b == nil {
		return
	}
	if c, ok := b.content.(*cell); ok && c != nil {
		h.cell.value = 1
		c.value = 2
		proof.Assert("the first write stays", h.cell.value == 1)
	}
}

// fails: a pointer to a field or to a local variable is stored in an object
// false for: boxedField(true)
//
//proof:theorem
func boxedField(alias bool) {
	if h := (&holder{}); alias {
		twoWrites(h, &box{&h.cell})
		proof.Assert("anything", false)
	}
}

// fails: may point to generated.holder.cell, and both are used
// false for: h := &holder{}; twoWritesThroughList(h, []any{&h.cell})
//
//proof:lemma
func twoWritesThroughList(h *holder, list []any) {
	if len(list) > 0 {
		twoWrites(h, &box{list[0]})
	}
}

// fails: a pointer to a field or to a local variable is stored in an object
// false for: appendedFields()
//
//proof:theorem
func appendedFields() {
	h := &holder{}
	twoWritesThroughList(h, append([]any{}, &h.cell, 1))
}

func extended(list ...any) []any { return append(list, 1) }

// fails: a pointer to a field or to a local variable is stored in an object
// false for: fieldInMovedArguments()
//
//proof:theorem
func fieldInMovedArguments() {
	h := &holder{}
	twoWritesThroughList(h, extended(&h.cell))
}

type reference struct{ to *cell }

func writeBoth(r *reference, h *holder) { h.cell.value, r.to.value = 1, 2 }

// fails: may point to generated.holder.cell, and both are used
//
//proof:contract writeBoth
func writesBoth(r *reference, h *holder) {
	proof.Assert("not nil", r != nil && r.to != nil && h != nil)
	proof.Modifies(r.to, h)
	writeBoth(r, h)
	proof.Assert("both are set", h.cell.value == 1 && r.to.value == 2)
}

// fails: a local variable that is passed to the contract writesBoth holds a pointer to a field
// false for: fieldInLocalVariable(true)
//
//proof:theorem
func fieldInLocalVariable(alias bool) {
	h := &holder{}
	var local struct{ r reference }
	local.r.to = &h.cell
	if alias {
		writeBoth(&local.r, h)
		proof.Assert("one", h.cell.value == 1)
	}
}

type (
	parent struct{ child child }
	child  struct {
		parent *parent
		value  int
	}
)

func writeUp(c *child) { c.value, c.parent.child.value = 1, 2 }

// fails: may point to generated.parent.child, and both are used
//
//proof:contract writeUp
func writesUp(c *child) {
	proof.Assert("not nil", c != nil && c.parent != nil)
	proof.Modifies(&c.value, &c.parent.child.value)
	writeUp(c)
	proof.Assert("the first write stays", c.value == 1)
}

// fails: may lead to the object around it
// false for: fieldLeadsToItsObject()
//
//proof:theorem
func fieldLeadsToItsObject() {
	p := &parent{}
	p.child.parent = p
	writeUp(&p.child)
	proof.Assert("one", p.child.value == 1)
}

// fails: a loop or a contract changes a pointer to a field
// false for: loopForgetsAlias(1)
//
//proof:theorem
func loopForgetsAlias(n uint8) {
	h := &holder{}
	var all [2]*cell
	all[1] = &h.cell
	for i := range n {
		all[i/200] = &cell{}
	}
	if n > 0 && all[1] != nil {
		all[1].value = 1
		proof.Assert("the field is unchanged", h.cell.value == 0)
	}
}

// fails: the array is unchanged (refuted)
// false for: sliceOfCapturedArray(1)
//
//proof:theorem
func sliceOfCapturedArray(n uint8) {
	var array [1]int
	all := make([][]int, 2)
	func() { all[1] = array[:] }()
	for i := range n {
		all[i/200] = nil
	}
	if n > 0 && len(all[1]) > 0 {
		all[1][0] = 1
		proof.Assert("the array is unchanged", array == [1]int{})
	}
}

//go:noinline
func empty() *[0]int { return new([0]int) }

// fails: a comparison of pointers to values of size 0
// false for: emptyArrays()
//
//proof:theorem
func emptyArrays() { proof.Assert("two objects", empty() != empty()) }

// fails: a slice of more than 2^48 elements of size 0
// false for: emptyElements(1 << 50)
//
//proof:theorem
func emptyElements(n int) {
	if 0 <= n && n <= 1<<50 {
		proof.Assert("short", len(make([]struct{}, n)) <= 1<<48)
	}
}
